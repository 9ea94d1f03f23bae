# shellcheck shell=bash
# Replaces system directories, for a test that runs as root in a mount namespace of its own.

# private_empty DIRECTORY...
private_empty() {
	local directory
	for directory; do mount -t tmpfs -o mode=755 tmpfs "$directory" || return; done
}

# private_copy DIRECTORY...: changes stay in /run, which must be private already.
private_copy() {
	local directory layer
	for directory; do
		layer=$(mktemp -d /run/layer-XXXXXX) && mkdir -m 755 "$layer/upper" "$layer/work" &&
			mount -t overlay -o "lowerdir=$directory,upperdir=$layer/upper,workdir=$layer/work" overlay "$directory" || return
	done
}
