/** The firewalld and ufw of a Debian release, for hosts of a lab. They see only their host's network. */
import { join } from 'node:path';
import { systemOf } from './debian.js';
import type { Lab } from './lab.js';
import { CHECKOUT } from './programs.js';
import { until } from './run.js';

/** Throws SoftwareUnavailable. */
export const firewallPackages = (release = 'trixie'): Promise<string> =>
  systemOf(['firewalld', 'ufw', 'netbase', 'dash', 'coreutils', 'grep', 'sed'], release);

/** Neither is active afterwards. They last until the host is switched off. */
export async function installFirewalls(lab: Lab, host: string, packages: string): Promise<void> {
  await lab.must(host, ['bash', join(CHECKOUT, 'e2e/lab/firewalls-install.sh'), packages]);
}

export async function startFirewalld(lab: Lab, host: string): Promise<void> {
  await lab.startProgram(host, 'firewalld', ['firewalld', '--nofork', '--nopid', '--log-target', 'console']);
  await until('firewalld runs', async () => (await lab.exec(host, ['firewall-cmd', '--state'])).code === 0);
}

export async function stopFirewalld(lab: Lab, host: string): Promise<void> {
  const signal = (name: string) => lab.exec(host, ['sh', '-c', `kill -${name} $(cat /run/lab/firewalld.pid)`]);
  await signal('TERM');
  await until('firewalld has ended', async () => (await signal('0')).code !== 0);
}
