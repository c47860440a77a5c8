/** What a container takes from its host, and the share that allows the role `deploy` each such use. */
import type { Mount } from '../../proto/types.js';
import { isWithin } from '../host-paths/binds.js';
import { cleanPath } from '../host-paths/entries.js';
import { DEFAULT_CAPABILITIES, normalizeCapability } from '../service/capabilities.js';
import { findShareRefusal } from './share-risks.js';
import { formatCapabilityShare, formatPathShare, isShareableDevice, isShareablePath } from './shares.js';

export interface HostUse {
  share: string;
  /** Such as "mounts /srv/media of its node". */
  text: string;
}

/** Returns only the text, and so a violation, if no administrator can share that. */
const toHostUse = (share: string, text: string): HostUse | string =>
  findShareRefusal(share) === undefined ? { share, text } : text;

/** Every stack may read the host's time zone. A node mounts it read-only for a confined task, whatever the mount says. */
export function isTimeZoneMount({ type, source }: Mount): boolean {
  if (type !== 'bind' || !isShareablePath(source)) return false;
  const path = cleanPath(source);
  return path === '/etc/localtime' || path === '/etc/timezone' || isWithin(path, '/usr/share/zoneinfo');
}

/** With propagation, a file system that the host mounts later is writable even in a read-only mount. */
export const allowsWriting = ({ read_only, bind_options: bind }: Mount): boolean =>
  !read_only || (bind !== null && (bind.read_only_non_recursive || /slave|shared/.test(bind.propagation)));

export function checkBindMount(mount: Mount): (HostUse | string)[] {
  const { source, bind_options: bind } = mount;
  if (isTimeZoneMount(mount)) return [];
  if (!isShareablePath(source)) return [`mounts ${source} of its node`];
  if (bind?.propagation.includes('shared')) return [`mounts ${source} with the propagation ${bind.propagation}`];
  const [path, isWritable] = [cleanPath(source), allowsWriting(mount)];
  return [toHostUse(formatPathShare({ path, isWritable }), `mounts ${path} of its node`)];
}

/** Files often drop all capabilities, and add some of the default ones again. */
export const checkCapability = (name: string): (HostUse | string)[] =>
  DEFAULT_CAPABILITIES.includes(normalizeCapability(name))
    ? []
    : [toHostUse(formatCapabilityShare(name), `adds the capability ${name.replace(/^CAP_/i, '')}`)];

export function checkDevice(written: string): HostUse | string {
  const [path, text] = [written.replace(/\/$/, ''), `uses the device ${written}`];
  return isShareableDevice(path) ? toHostUse(`device:${path}`, text) : text;
}
