import { isIP } from 'node:net';
import { limits } from '../../../lib/limits.js';
import { isDigest, isRelativePath } from '../../../model/project/manifest.js';
import { readHostEntry } from '../../../model/service/host-entry.js';
import { checkHostname, checkMountPaths } from '../../../model/service/names-and-paths.js';
import { checkContainerTemplates } from '../../../model/template/template.js';
import { makeMount } from '../../../proto/blank.js';
import type { ContainerSpec, HealthConfig } from '../../../proto/types.js';
import { checkHost } from './host-access.js';
import { checkImage } from './image.js';
import { checkLabels } from './labels.js';
import { checkMounts } from './mounts.js';
import { atLeastZero, invalid, problem } from './problem.js';
import { checkSecurity } from './security.js';

const STOP_SIGNAL = /^(?:SIG)?[A-Z][A-Z0-9+-]*$|^\d{1,2}$/i;

const isAddress = (text: string): boolean => isIP(text) !== 0;

/** Checks the container's settings, except secrets and configs (references.ts). */
export function checkContainer(container: ContainerSpec): void {
  checkImage(container.image);
  checkLabels(container.labels, 'container label');
  checkLabels(container.annotations, 'annotation');
  checkContainerTemplates(container);
  checkProcess(container);
  checkNames(container);
  checkMounts(container.mounts);
  checkProjectMounts(container);
  checkHealth(container.healthcheck);
  checkSecurity(container);
  checkHost(container);
}

function checkProcess(container: ContainerSpec): void {
  for (const entry of container.env) {
    if (entry === '' || entry.startsWith('=')) throw problem(`invalid environment variable: ${entry}`);
    // No container can start with a null character in its environment, and the engine's error would show the value to
    // everyone who may see tasks.
    if (entry.includes('\0')) {
      throw problem(`the environment variable ${entry.split(/[=\0]/)[0]} contains a null character: remove it`);
    }
  }
  const { dir, stop_signal: signal } = container;
  if (dir !== '' && !dir.startsWith('/')) {
    throw problem(`the working directory '${dir}' is invalid, it needs to be an absolute path`);
  }
  if (signal && !STOP_SIGNAL.test(signal)) throw invalid('stop signal', signal, 'a signal such as SIGTERM or 15');
  atLeastZero('stop grace period', container.stop_grace_period ?? 0);
}

/** Checks the host name, additional hosts and DNS settings. */
function checkNames({ hostname, hosts, dns_config: dns }: ContainerSpec): void {
  checkHostname(hostname, { hasTemplates: true });
  for (const host of hosts) {
    const { ip, names } = readHostEntry(host);
    if (names.length === 0 || !(isAddress(ip) || ip === 'host-gateway')) {
      throw invalid('host', host, 'an address and its names, as in "10.0.0.1 db"');
    }
  }
  for (const server of dns?.nameservers ?? []) {
    if (!isAddress(server)) throw problem(`IP address is not correctly formatted: ${server}`);
  }
  for (const domain of dns?.search ?? []) {
    if (domain !== '.' && !/^[\w-]+(?:\.[\w-]+)*\.?$/.test(domain)) throw problem(`${domain} is not a valid domain`);
  }
}

const KINDS = ['NONE', 'CMD', 'CMD-SHELL', ''];
const DURATION_MIN_NANOS = 1e6; // a smaller value means that the unit was forgotten

function checkHealth(health: HealthConfig | null): void {
  if (!health) return;
  const kind = health.test[0];
  if (kind !== undefined && !KINDS.includes(kind)) {
    throw invalid('healthcheck test', health.test.join(' '), 'a list that begins with NONE, CMD or CMD-SHELL');
  }
  const { interval: Interval, timeout: Timeout, start_period: StartPeriod, start_interval: StartInterval } = health;
  for (const [name, nanos] of Object.entries({ Interval, Timeout, StartPeriod, StartInterval })) {
    if (nanos !== 0 && nanos < DURATION_MIN_NANOS) {
      throw problem(`ContainerSpec: ${name} in HealthConfig cannot be less than 1ms`);
    }
  }
  if (health.retries < 0) throw problem('ContainerSpec: Retries in HealthConfig cannot be negative');
}

/** Checks the mounts of project files (files that a deploy uploads). Nodes build file paths from these values. */
function checkProjectMounts({ project_mounts: all, mounts }: ContainerSpec): void {
  if (all.length > limits.project_mounts_max)
    throw problem(
      `a service may mount at most ${limits.project_mounts_max} paths of its project. Mount their folder instead`,
    );
  for (const { path, digest, file, target, volume } of all) {
    if (digest !== '' && !isDigest(digest)) throw invalid('digest of project files', digest, '64 hexadecimal digits');
    if (file !== '' && (!isRelativePath(file) || file.includes('/')))
      throw invalid('project file', file, 'a file name');
    if ((target === '') === (volume === '')) throw problem(`${path} of the project needs either a target or a volume`);
    for (const { source, volume_options: options } of mounts)
      if (source === volume && options?.subpath && !isRelativePath(options.subpath))
        throw invalid('subpath', options.subpath, 'a plain relative path');
  }
  const copies = all.flatMap(({ target }) => (target === '' ? [] : makeMount({ type: 'tmpfs', target })));
  if (copies.length > 0) checkMountPaths([...mounts, ...copies], { hasTemplates: true });
}
