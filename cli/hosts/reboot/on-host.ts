/** The shell commands that `swarm node reboot` runs on a host. */
import { swarmError } from '../../../lib/errors.js';
import type { Host } from '../host.js';
import type { Rebootable } from './carry-out.js';
import type { Survey } from './plan.js';

const HAS_SYSTEMD = '[ -d /run/systemd/system ]';
const STARTS_AT_BOOT = `${HAS_SYSTEMD} && systemctl list-unit-files --state=enabled 'swarmd*' | grep -q '^swarmd'`;
const REBOOT = `if ${HAS_SYSTEMD}; then systemctl reboot; else reboot; fi`;

export const surveyOf = async ({ shell }: Host): Promise<Survey> => ({
  startsAtBoot: (await shell.run(STARTS_AT_BOOT)).code === 0,
});

export const rebootable = ({ name, shell, status, unlock }: Host): Rebootable => ({
  status,
  unlock,
  reboot: async () => {
    const { code, stderr } = await shell.run(REBOOT);
    // An exit code above 128 means that the shutdown has killed the script with a signal.
    if (code === 0 || code > 128) return;
    throw swarmError('INSTALLER_FAILED', { host: name, why: stderr.trim() || `reboot ends with exit code ${code}` });
  },
});
