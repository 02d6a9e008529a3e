// A statically linked glibc loads the NSS modules that the host's /etc/nsswitch.conf names, and
// can crash if they belong to another version. This file restricts lookups to the services that
// are built in, which are also those of a Go program without cgo.
#include <nss.h>

#if !__GLIBC_PREREQ(2, 34)
#error "the services files and dns are built in only since glibc 2.34"
#endif

__attribute__((constructor)) static void use_builtin_services(void) {
	__nss_configure_lookup("hosts", "files dns");
	__nss_configure_lookup("services", "files");
	__nss_configure_lookup("passwd", "files");
	__nss_configure_lookup("group", "files");
	__nss_configure_lookup("initgroups", "files");
}
