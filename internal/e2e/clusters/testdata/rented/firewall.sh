#!/bin/bash
# The other cases rely on a laptop that reaches port 22 and nothing else.
source "$(dirname "$0")/lab/lab.sh"
lab 1
on n1 /usr/sbin/sshd -f /run/sshd_config -p 2222

reaches() { laptop timeout 1 bash -c ": </dev/tcp/$1/$2" 2>/dev/null; }

[ "$(laptop ssh n1 hostname)" = n1 ] || wrong "no login"
vpn
await reaches 198.51.100.1 2222 || wrong "the VPN does not open other ports"
no_vpn
reaches 198.51.100.1 2222 && wrong "another port is open"
reaches 10.77.0.1 22 && wrong "the private network is open"
far 80
offline
reaches 198.51.100.1 22 && wrong "port 22 is open while the laptop is offline"
online
await reaches 198.51.100.1 22 || wrong "port 22 is closed from afar"
near
await reaches 198.51.100.1 22 || wrong "port 22 is closed without the delay"
expect_clean n1
echo RIGHT
