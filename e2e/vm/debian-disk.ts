/** The disk of a Debian 13 server with Docker Engine, built once per checkout from Debian's packages. */
import { createHash } from 'node:crypto';
import { copyFileSync, mkdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { cached, SoftwareUnavailable } from '../lab/cache.js';
import { machineSource } from '../lab/debian.js';
import { writeIndex } from '../lab/minimal-debian.js';
import { must, run, shellWord } from '../lab/run.js';

export interface DebianDisk {
  /** A raw ext4 file system, without partitions. */
  image: string;
  kernel: string;
  initrd: string;
}

const RELEASE = 'trixie';
const SIZE = '8G';
/** The part of Debian's cloud image that a node meets, and the engine, which is slow to install under emulation. */
const INSTALLED = [
  ...['linux-image-cloud-amd64', 'systemd-sysv', 'udev', 'dbus', 'libpam-systemd', 'apparmor', 'e2fsprogs'],
  ...['openssh-server', 'ca-certificates', 'iproute2', 'procps', 'netbase', 'docker.io', 'docker-cli'],
];
/** What `swarm init` or a scenario may install. The packages are in a repository on the disk. */
const OFFERED = [
  ...['nftables', 'conntrack', 'wireguard-tools', 'libatomic1', 'git', 'docker-buildx'],
  ...['nfs-common', 'nfs-kernel-server'],
];
const REPOSITORY = '/var/cache/repository';

/** `$1`: the root folder. What identifies a machine is removed, since each VM gets its own. */
const SET_UP = `cd "$1"
echo 'deb [trusted=yes] file:${REPOSITORY} ./' >etc/apt/sources.list
echo '/dev/vda / ext4 rw,errors=remount-ro 0 1' >etc/fstab
echo SWARM_NODEJS_MIRROR=off >>etc/environment
rm -f etc/hostname etc/hosts etc/resolv.conf etc/machine-id etc/ssh/ssh_host_*
mkdir -p -m 700 root/.ssh
# QEMU loads the initramfs from outside, and packages would take minutes to build a new one.
echo update_initramfs=no >etc/initramfs-tools/update-initramfs.conf
chroot . systemctl enable systemd-networkd
chroot . systemctl disable apt-daily.timer apt-daily-upgrade.timer`;

/** Throws SoftwareUnavailable. */
export async function getDebianDisk(): Promise<DebianDisk> {
  if (process.arch !== 'x64') throw new SoftwareUnavailable('the virtual machines need an x64 machine');
  const recipe = createHash('sha256').update([...INSTALLED, ...OFFERED, SET_UP, SIZE].join());
  return locateFiles(await cached(`vm-${RELEASE}-${recipe.digest('hex').slice(0, 8)}`, buildDisk));
}

const locateFiles = (folder: string): DebianDisk => ({
  image: join(folder, 'disk.img'),
  kernel: join(folder, 'vmlinuz'),
  initrd: join(folder, 'initrd.img'),
});

async function buildDisk(folder: string): Promise<void> {
  const [root, { image, kernel, initrd }] = [join(folder, 'root'), locateFiles(folder)];
  const downloads = join(folder, 'downloads');
  mkdirSync(join(downloads, 'partial'), { recursive: true });
  const download = ['apt-get', '-qq', '-o', `Dir::Cache::archives=${downloads}`, '-d', 'install', ...OFFERED];
  const { code, stderr } = await run([
    ...['unshare', '--mount', 'mmdebstrap', '--variant=apt', `--include=${INSTALLED.join()}`],
    `--customize-hook=APT_CONFIG=$MMDEBSTRAP_APT_CONFIG ${download.map(shellWord).join(' ')}`,
    ...['force-unsafe-io', 'path-exclude=/usr/share/doc/*', 'path-exclude=/usr/share/locale/*'].map(
      (option) => `--dpkgopt=${option}`,
    ),
    ...[RELEASE, root, `deb ${await machineSource()} ${RELEASE} main`],
  ]);
  const end = stderr.slice(-1_000).replaceAll(/https?:\S+/g, 'its source');
  if (code !== 0) throw new SoftwareUnavailable(`mmdebstrap cannot install Debian ${RELEASE}: ${end}`);
  await writeIndex(downloads);
  await must(['mv', downloads, join(root, REPOSITORY)]);
  await must(['sh', '-ec', SET_UP, 'sh', root]);
  copyFileSync(join(root, 'vmlinuz'), kernel);
  copyFileSync(join(root, 'initrd.img'), initrd);
  await must(['mkfs.ext4', '-q', '-E', 'lazy_itable_init=0,lazy_journal_init=0', '-d', root, image, SIZE]);
  rmSync(root, { recursive: true });
}
