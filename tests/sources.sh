#!/bin/sh
# contrib/build-static takes the newest source packages of all that the system is told to install from, also where
# apt has not looked at some of it yet, as on a new machine. Where the mirror lacks one, it names a version that can
# be fetched. A folder here is the distribution.
set -eu

src=${REDOUBT_SRCDIR:-$(cd "$(dirname "$0")/.." && pwd)}
for tool in apt-get dpkg-deb; do
	command -v $tool >/dev/null || {
		echo "# skip no $tool here"
		exit 77
	}
done
work=$(mktemp -d "${TMPDIR:-/tmp}/redoubt-sources-XXXXXX")
trap 'rm -rf "$work"' EXIT
architecture=$(dpkg --print-architecture)
libraries=$(sed -n "s/^libraries='\(.*\)'$/\1/p" "$src/contrib/build-static")

describe() { # FILE
	echo " $(sha256sum <"$1" | cut -d ' ' -f 1) $(wc -c <"$1") $1"
}

# source_package NAME VERSION: its entry in the list; its one file goes into the pool.
source_package() (
	cd "$work/distribution/pool"
	echo "Source: $1" >"$1_$2.dsc"
	printf '%s\n' "Package: $1" "Binary: $1" "Version: $2" "Format: 3.0 (native)" "Directory: pool" \
		"Checksums-Sha256:" "$(describe "$1_$2.dsc")" ""
)

# suite NAME VERSION: has all source packages in that version.
suite() {
	folder=$work/distribution/dists/$1
	mkdir -p "$work/distribution/pool" "$folder/main/source" "$folder/main/binary-$architecture"
	cd "$folder"
	printf '%s\n' "Package: openssl" "Version: $2" "Architecture: all" "Filename: pool/openssl_$2.deb" "Size: 1" \
		"SHA256: $(printf %064d 0)" >"main/binary-$architecture/Packages"
	for name in $libraries; do
		source_package "$name" "$2"
	done >main/source/Sources
	cat >Release <<-END
		Origin: Debian
		Codename: $1
		Suite: $1
		Date: $(LC_ALL=C date -u '+%a, %d %b %Y %H:%M:%S UTC')
		Architectures: $architecture
		Components: main
		SHA256:
		$(describe "main/binary-$architecture/Packages")
		$(describe main/source/Sources)
	END
	cd "$work"
	echo "deb file:$work/distribution $1 main" >>sources.list
}

cat >"$work/apt.conf" <<-END
	Dir::Etc::SourceList "$work/sources.list";
	Dir::Etc::SourceParts "-";
	Dir::State::Lists "$work/lists";
	Dir::Cache "$work/cache";
	Acquire::AllowInsecureRepositories "true";
	APT::Get::AllowUnauthenticated "true";
END
export APT_CONFIG="$work/apt.conf"
mkdir -p "$work/lists/partial" "$work/cache" "$work/redoubt"
suite stable 8
apt-get -q update >"$work/log" 2>&1 || {
	cat "$work/log"
	echo "not ok - apt reads the test's distribution"
	exit 1
}
suite stable-updates 9
suite stable-security 10

cp -R "$src/contrib" "$src/scripts" "$src/configure.ac" "$work/redoubt"
chmod -R u+w "$work/redoubt"

# stops_with TEXT WHAT [NAME=VALUE...]
stops_with() {
	text=$1 what=$2
	shift 2
	if env "$@" "$work/redoubt/contrib/build-static" "$work/out" >"$work/log" 2>&1 || ! grep -qF "$text" "$work/log"; then
		cat "$work/log"
		echo "not ok - $what"
		exit 1
	fi
	echo "ok - $what"
}

stops_with "needs Debian or Ubuntu" "another system is told so at once" PATH=/nowhere
rm distribution/pool/openssl_10.dsc distribution/pool/openssl_9.dsc distribution/pool/libev_10.dsc
stops_with "VERSIONS='musl=9 openssl=8 libev=9'" "the newest versions that can be fetched are named" VERSIONS=musl=9
grep -q "openssl 10 cannot be fetched" "$work/log" || {
	cat "$work/log"
	echo "not ok - the security update is not among the sources"
	exit 1
}
echo "ok - the security update is found where apt has not looked yet"
