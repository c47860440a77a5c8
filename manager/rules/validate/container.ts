/** Validates the container part of a service's specification. Each check throws at the first invalid setting. */
import { isIP } from 'node:net';
import { limits } from '../../../lib/limits.js';
import { isDigest, isRelativePath } from '../../../model/project/manifest.js';
import { parseHostEntry } from '../../../model/service/host-entry.js';
import { validateHostname, validateMountPaths } from '../../../model/service/names-and-paths.js';
import { validateContainerTemplates } from '../../../model/template/template.js';
import { makeMount } from '../../../proto/blank.js';
import type { ContainerSpec, HealthConfig } from '../../../proto/types.js';
import { checkHostAccess } from './host-access.js';
import { checkImage } from './image.js';
import { checkLabels } from './labels.js';
import { checkMounts } from './mounts.js';
import { checkNotNegative, fieldError, specError } from './errors.js';
import { checkSecurity } from './security.js';

const STOP_SIGNAL = /^(?:SIG)?[A-Z][A-Z0-9+-]*$|^\d{1,2}$/i;

const isIpAddress = (text: string): boolean => isIP(text) !== 0;

/** Checks the container's settings, except secrets and configs (references.ts). */
export function checkContainer(container: ContainerSpec): void {
  checkImage(container.image);
  checkLabels(container.labels, 'container label');
  checkLabels(container.annotations, 'annotation');
  validateContainerTemplates(container);
  checkProcess(container);
  checkHostnamesAndDns(container);
  checkMounts(container.mounts);
  checkProjectMounts(container);
  checkHealthcheck(container.healthcheck);
  checkSecurity(container);
  checkHostAccess(container);
}

function checkProcess(container: ContainerSpec): void {
  for (const entry of container.env) {
    if (entry === '' || entry.startsWith('=')) throw specError(`invalid environment variable: ${entry}`);
    // No container can start with a null character in its environment, and the engine's error would show the value to
    // everyone who may see tasks.
    if (entry.includes('\0')) {
      throw specError(`the environment variable ${entry.split(/[=\0]/)[0]} contains a null character: remove it`);
    }
  }
  const { dir, stop_signal: signal } = container;
  if (dir !== '' && !dir.startsWith('/')) {
    throw specError(`the working directory '${dir}' is invalid, it needs to be an absolute path`);
  }
  if (signal && !STOP_SIGNAL.test(signal)) throw fieldError('stop signal', signal, 'a signal such as SIGTERM or 15');
  checkNotNegative('stop grace period', container.stop_grace_period ?? 0);
}

/** Checks the host name, additional hosts and DNS settings. */
function checkHostnamesAndDns({ hostname, hosts, dns_config: dns }: ContainerSpec): void {
  validateHostname(hostname, { hasTemplates: true });
  for (const host of hosts) {
    const { ip, names } = parseHostEntry(host);
    if (names.length === 0 || !(isIpAddress(ip) || ip === 'host-gateway')) {
      throw fieldError('host', host, 'an address and its names, as in "10.0.0.1 db"');
    }
  }
  for (const server of dns?.nameservers ?? []) {
    if (!isIpAddress(server)) throw specError(`IP address is not correctly formatted: ${server}`);
  }
  for (const domain of dns?.search ?? []) {
    if (domain !== '.' && !/^[\w-]+(?:\.[\w-]+)*\.?$/.test(domain)) throw specError(`${domain} is not a valid domain`);
  }
}

const HEALTH_TEST_KINDS = ['NONE', 'CMD', 'CMD-SHELL', ''];
const DURATION_MIN_NANOS = 1e6; // a smaller value means that the unit was forgotten

function checkHealthcheck(health: HealthConfig | null): void {
  if (!health) return;
  const kind = health.test[0];
  if (kind !== undefined && !HEALTH_TEST_KINDS.includes(kind)) {
    throw fieldError('healthcheck test', health.test.join(' '), 'a list that begins with NONE, CMD or CMD-SHELL');
  }
  const { interval: Interval, timeout: Timeout, start_period: StartPeriod, start_interval: StartInterval } = health;
  for (const [name, nanos] of Object.entries({ Interval, Timeout, StartPeriod, StartInterval })) {
    if (nanos !== 0 && nanos < DURATION_MIN_NANOS) {
      throw specError(`ContainerSpec: ${name} in HealthConfig cannot be less than 1ms`);
    }
  }
  if (health.retries < 0) throw specError('ContainerSpec: Retries in HealthConfig cannot be negative');
}

/**
 * Checks the mounts of project files: files from the user's folder with the stack file, which a deploy uploads. They go
 * either to a `target` path in the container, or into a `volume`. Nodes build file paths from these values, so the
 * values must not be able to escape a folder.
 */
function checkProjectMounts({ project_mounts: projectMounts, mounts }: ContainerSpec): void {
  if (projectMounts.length > limits.project_mounts_max)
    throw specError(
      `a service may mount at most ${limits.project_mounts_max} paths of its project. Mount their folder instead`,
    );
  for (const { path, digest, file, target, volume } of projectMounts) {
    if (digest !== '' && !isDigest(digest))
      throw fieldError('digest of project files', digest, '64 hexadecimal digits');
    if (file !== '' && (!isRelativePath(file) || file.includes('/')))
      throw fieldError('project file', file, 'a file name');
    if ((target === '') === (volume === ''))
      throw specError(`${path} of the project needs either a target or a volume`);
    for (const { source, volume_options: options } of mounts)
      if (source === volume && options?.subpath && !isRelativePath(options.subpath))
        throw fieldError('subpath', options.subpath, 'a plain relative path');
  }
  /**
   * Project files with a `target` are placed at that path. They are checked as if they were mounts, to find conflicting
   * paths.
   */
  const copiedFileMounts = projectMounts.flatMap(({ target }) =>
    target === '' ? [] : makeMount({ type: 'tmpfs', target }),
  );
  if (copiedFileMounts.length > 0) validateMountPaths([...mounts, ...copiedFileMounts], { hasTemplates: true });
}
