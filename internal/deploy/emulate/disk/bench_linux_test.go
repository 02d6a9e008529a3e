package disk

import (
	"os"
	"path/filepath"
	"testing"

	"golang.org/x/sys/unix"
)

// BenchmarkDisk compares I/O in a plain directory with I/O through a FUSE disk.
func BenchmarkDisk(b *testing.B) {
	plain, below := b.TempDir(), b.TempDir()
	_, inside := begin(b, Options{Folder: below})
	block, large := make([]byte, 512), make([]byte, 1<<20)
	for i := range block {
		block[i] = 'x'
	}
	sync := func(f *os.File) error { return unix.Fdatasync(int(f.Fd())) }
	for _, c := range []struct {
		name string
		size int64 // initial file size
		do   func(f *os.File, i int64) error
	}{
		{"append 512 B", 0, func(f *os.File, i int64) error {
			_, err := f.WriteAt(block, i*512)
			return err
		}},
		{"append 512 B and fdatasync", 0, func(f *os.File, i int64) error {
			if _, err := f.WriteAt(block, i*512); err != nil {
				return err
			}
			return sync(f)
		}},
		{"overwrite 512 B and fdatasync", 64 << 20, func(f *os.File, i int64) error {
			if _, err := f.WriteAt(block, i*512%(64<<20)); err != nil {
				return err
			}
			return sync(f)
		}},
		{"write 1 MiB", 64 << 20, func(f *os.File, i int64) error {
			_, err := f.WriteAt(large, i<<20%(64<<20))
			return err
		}},
		{"read 512 B", 1 << 20, func(f *os.File, i int64) error {
			_, err := f.ReadAt(block, i*512%(1<<20))
			return err
		}},
		{"open and close", 512, func(f *os.File, _ int64) error {
			again, err := os.Open(f.Name())
			if err != nil {
				return err
			}
			return again.Close()
		}},
	} {
		for where, directory := range map[string]string{"directory": plain, "disk": filepath.Join(inside, below)} {
			b.Run(c.name+"/"+where, func(b *testing.B) {
				f, err := os.Create(filepath.Join(directory, "a"))
				check(b, err)
				defer f.Close()
				for at := int64(0); at < c.size; at += int64(len(large)) {
					_, err := f.WriteAt(large[:min(int64(len(large)), c.size-at)], at)
					check(b, err)
				}
				check(b, f.Sync())
				i := int64(0)
				for b.Loop() {
					check(b, c.do(f, i))
					i++
				}
			})
		}
	}
}
