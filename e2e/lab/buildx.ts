/** Gives a host the docker command's plugin buildx. */
import { programOf } from './debian.js';
import type { Lab } from './lab.js';

const PLUGINS = '/usr/local/lib/docker/cli-plugins';
/** A host shares /usr/local/lib with the machine, which must not get the plugin. */
const INSTALL = `mkdir -p /var/lib/upper /var/lib/work
mount -t overlay overlay -o lowerdir=/usr/local/lib,upperdir=/var/lib/upper,workdir=/var/lib/work /usr/local/lib
mkdir -p ${PLUGINS}; ln -sf "$1" ${PLUGINS}/docker-buildx`;

/** Returns the path of Debian 13's plugin. Throws SoftwareUnavailable. */
export const fetchBuildx = (): Promise<string> =>
  programOf('docker-buildx', 'trixie', 'usr/libexec/docker/cli-plugins');

/** Installs the plugin at `program` for all users of the host. */
export async function installBuildx(lab: Lab, host: string, program: string): Promise<void> {
  await lab.must(host, ['sh', '-ec', INSTALL, 'sh', program]);
}
