# boot.sh NAME DIRECTORY BIN is the first process of a simulated machine.
set -e
[ $$ = 1 ]
hostname "$1"
ip link set lo up
cd "$2"
for file in cpuinfo meminfo stat; do
	mount --bind $file /proc/$file
done
if [ "$1" = laptop ]; then
	mount --bind "$3" /opt
fi
# The directory may itself lie under one of these mount points.
mount --no-canonicalize --bind home /home
mount --no-canonicalize --bind srv /srv
mount --no-canonicalize --bind vartmp /var/tmp
mount -t tmpfs -o noexec,size=16m tmp /tmp
: >up
# The shell reaps orphaned processes while it waits.
while :; do
	sleep 1000
done
