/**
 * Starts swarmd in a host without systemd as its unit would. The settings come from the text that `swarm init` writes,
 * so a change of the unit reaches the lab.
 */
import { randomUUID } from 'node:crypto';
import { join } from 'node:path';
import { DEFAULT_HOST } from '../../cli/connect.js';
import { buildDaemonFlags, DEFAULT_STATE_DIR } from '../../cli/daemon.js';
import { renderUnitFile } from '../../cli/system-service.js';
import { CHECKOUT } from './programs.js';

/** The settings that the lab applies, with the values that they have if the unit lacks them (systemd.exec(5)). */
const APPLIED = {
  ExecStart: '',
  WorkingDirectory: '/',
  UMask: '0022',
  LimitNOFILE: '524288',
  OOMScoreAdjust: '0',
};

const NO_BOOT = 'A scenario starts the network, the disks, the engine and swarmd in the order that it needs.';
const NO_RESTART = 'A scenario decides when a daemon that has ended starts again.';
const NO_CGROUP = 'swarmd has no cgroup of its own, since the machine may have cgroup v1.';

/** The other settings of the unit, with the reason. Only hosts with systemd (machine.ts) have them. */
export const NOT_APPLIED: Readonly<Record<string, string>> = {
  Description: 'It is only a label.',
  SyslogIdentifier: 'It is only a label, and the log is a file of its own.',
  Wants: NO_BOOT,
  After: NO_BOOT,
  RequiresMountsFor: NO_BOOT,
  WantedBy: NO_BOOT,
  Restart: NO_RESTART,
  RestartSec: NO_RESTART,
  StartLimitIntervalSec: NO_RESTART,
  KillMode: 'The lab signals only the daemon itself, which is what "process" means.',
  OOMPolicy: 'Nothing stops the daemon when the kernel kills its child, which is what "continue" means.',
  CPUWeight: NO_CGROUP,
  MemoryLow: NO_CGROUP,
};

/** What systemd gives every service. unit-start.sh adds the variables that depend on the process. */
const ENVIRONMENT = {
  PATH: '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin',
  LANG: 'C.UTF-8',
  USER: 'root',
};

/** What a scenario adds to the unit. */
export interface UnitChanges {
  /** They follow the unit's flags, and so replace those of the same name. */
  flags: readonly string[];
  env: Readonly<Record<string, string>>;
}

/** Returns the unit that a plain `swarm init` writes for the swarmd at the path `program`. */
export function renderDefaultUnit(program: string): string {
  const flags = buildDaemonFlags({ stateDir: DEFAULT_STATE_DIR, host: DEFAULT_HOST, allow: [], service: true });
  return renderUnitFile([program, ...flags]);
}

export function parseSettings(unit: string): Record<string, string> {
  return Object.fromEntries([...unit.matchAll(/^(\w+)=(.*)$/gm)].map(([, key = '', value = '']) => [key, value]));
}

/** Returns the settings of a unit that the lab neither applies nor has a reason to leave out. */
export const listUnknownSettings = (unit: string): string[] =>
  Object.keys(parseSettings(unit)).filter((key) => !(key in APPLIED || key in NOT_APPLIED));

/** Returns the command line that starts a unit's daemon in the background. Its ExecStart must have no quotes. */
export function buildStartCommand(unit: string, { flags, env }: UnitChanges): string[] {
  const { ExecStart, WorkingDirectory, UMask, LimitNOFILE, OOMScoreAdjust } = { ...APPLIED, ...parseSettings(unit) };
  const variables = { ...ENVIRONMENT, INVOCATION_ID: randomUUID().replaceAll('-', ''), ...env };
  return [
    ...['bash', join(CHECKOUT, 'e2e/lab/unit-start.sh'), WorkingDirectory, UMask, LimitNOFILE, OOMScoreAdjust],
    ...Object.entries(variables).map(([name, value]) => `${name}=${value}`),
    ...ExecStart.split(' '),
    ...flags,
  ];
}
