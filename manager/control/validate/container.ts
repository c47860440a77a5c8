import { isIP } from 'node:net';
import { readHostEntry } from '../../../model/service/host-entry.js';
import { checkHostname } from '../../../model/service/names-and-paths.js';
import { checkContainerTemplates } from '../../../model/template/template.js';
import type { ContainerSpec } from '../../../proto/types.js';
import { checkHealth } from './health.js';
import { checkHost } from './host-access.js';
import { checkImage } from './image.js';
import { checkLabels } from './labels.js';
import { checkMounts } from './mounts.js';
import { atLeastZero, invalid, problem } from './problem.js';
import { checkProjectMounts } from './project-mounts.js';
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
    // No container can start with it, and the engine's error would show the value to all who may see tasks.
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
