#!/bin/bash
# The first process of a machine in namespaces of its own. Its root is a copy-on-write view of this computer's, without any
# drive. Each line of input cuts its power, and the end of the input removes it.
#
#   machine.sh EMPTY-FOLDER [SHARED-FOLDER...]
set -eu
[ $$ = 1 ]
place=$1
shift
root=$place/root
mount -t tmpfs card "$place"
mkdir "$place/upper" "$place/work" "$root"
mount -t overlay root -o "lowerdir=/,upperdir=$place/upper,workdir=$place/work" "$root"
mount -t proc proc "$root/proc"
mount -t sysfs -o ro sysfs "$root/sys"
for folder in dev run tmp home root; do mount -t tmpfs -o mode=755 "$folder" "$root/$folder"; done
chmod 1777 "$root/tmp"
cp -a /dev/{null,zero,full,random,urandom,tty,fd,stdin,stdout,stderr} "$root/dev/"
mkdir "$root/dev/pts" "$root/dev/shm" "$root/run/sshd"
mount -t devpts -o newinstance,ptmxmode=666 devpts "$root/dev/pts"
ln -s pts/ptmx "$root/dev/ptmx"
for folder; do
  mkdir -p "$root$folder"
  mount --bind "$folder" "$root$folder"
done
# This computer's files may be mounts of their own, and its sshd may have settings.
rm -f "$root"/etc/{hosts,hostname} "$root"/etc/ssh/sshd_config.d/*
echo "127.0.0.1 localhost $(hostname)" >"$root/etc/hosts"
ip link set lo up
cd "$root"
pivot_root . mnt
umount --lazy /mnt
echo ready
while read -r _; do
  kill -KILL -1 || true
  echo off
done
