#!/usr/bin/env bash
# Sourced by ../kubernetes.sh: makes the files of $images. A host's image is made of Debian's packages, and that of a pod's network from nothing.
if [ -n "$image" ]; then
  ln -s "$(realpath -e "$image")" "$run/checkpointd.tar"
else
  [ -f "$folder/root.tar" ] || packaging/container/root.sh "$folder" >"$run/debootstrap.log"
  if [ -z "$packages" ]; then
    packages=$run/packages
    DPKG_DEB_COMPRESSOR_TYPE=gzip DPKG_DEB_COMPRESSOR_LEVEL=1 packaging/deb.sh "$packages"
  fi
  mkdir "$run/context"
  cp "$folder/root.tar" "$packages"/*.deb "$run/context"
  podman build --quiet --isolation chroot --tag checkpointd --file packaging/container/Containerfile "$run/context" >"$run/podman.log"
  rm -r "$run/context"
  podman save --quiet --output "$run/checkpointd.tar" checkpointd
fi

# All that it has to do is to be there, and to end.
printf '%s\n' '#include <signal.h>' '#include <unistd.h>' 'static void end(int signal) { _exit(signal & 0); }' \
  'int main(void) { signal(SIGTERM, end); for (;;) pause(); }' | gcc -x c -static -O2 -o "$run/pause/pause" -
tar -C "$run/pause" -c pause | podman import --quiet --change 'ENTRYPOINT ["/pause"]' - localhost/pause:1 >/dev/null
podman save --quiet --output "$run/pause.tar" localhost/pause:1
