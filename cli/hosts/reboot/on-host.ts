/** The shell commands that `swarm node reboot` runs on a host. */
import { swarmError } from '../../../lib/errors.js';
import type { ManagedHost } from '../host.js';
import type { RebootableHost } from './run-reboots.js';
import type { BootSetup } from './plan.js';

const HAS_SYSTEMD = '[ -d /run/systemd/system ]';
const STARTS_AT_BOOT_SCRIPT = `${HAS_SYSTEMD} && systemctl list-unit-files --state=enabled 'swarmd*' | grep -q '^swarmd'`;
const REBOOT_SCRIPT = `if ${HAS_SYSTEMD}; then systemctl reboot; else reboot; fi`;

export const inspectBootSetup = async ({ shell }: ManagedHost): Promise<BootSetup> => ({
  startsAtBoot: (await shell.run(STARTS_AT_BOOT_SCRIPT)).code === 0,
});

export const toRebootableHost = ({ name, shell, status, unlock }: ManagedHost): RebootableHost => ({
  status,
  unlock,
  reboot: async () => {
    const { code, stderr } = await shell.run(REBOOT_SCRIPT);
    // An exit code above 128 means that the shutdown has killed the script with a signal.
    if (code === 0 || code > 128) return;
    throw swarmError('INSTALLER_FAILED', { host: name, why: stderr.trim() || `reboot ends with exit code ${code}` });
  },
});
