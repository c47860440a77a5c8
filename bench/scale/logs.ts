import { copyFileSync, existsSync, mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { MANAGERS } from '../../e2e/fleet/managers.js';
import type { Lab } from '../../e2e/lab/lab.js';
import { hostDir } from '../../e2e/lab/state.js';

/** A line of pino with the level warn, error or fatal. */
const WARNING = /^\{"level":[456]0,.*"msg":"(.*)"\}$/;
const KINDS_SHOWN = 6;

const logOf = (lab: Lab, host: string): string => join(hostDir(lab.name, host), 'swarmd.log');
const hostsWithLog = (lab: Lab): string[] => MANAGERS.filter((host) => existsSync(logOf(lab, host)));

export function keepLogs(lab: Lab, folder: string): void {
  mkdirSync(folder, { recursive: true });
  for (const host of hostsWithLog(lab)) copyFileSync(logOf(lab, host), join(folder, `${host}.log`));
}

/** Returns each manager's most frequent warnings with the last line of each, and the end of the log if it has ended. */
export function complaints(lab: Lab): string[] {
  return hostsWithLog(lab).flatMap((host) => {
    const warnings = readFileSync(logOf(lab, host), 'utf8')
      .split('\n')
      .filter((line) => WARNING.test(line));
    const frequent = [...Map.groupBy(warnings, (line) => WARNING.exec(line)?.[1]).values()]
      .sort((a, b) => b.length - a.length)
      .slice(0, KINDS_SHOWN)
      .map((lines) => `${host}: ${lines.length} × ${lines.at(-1)?.slice(0, 300)}`);
    return lab.isRunning(host, 'swarmd') ? frequent : [...frequent, `${host} has ended:\n${lab.log(host, 'swarmd')}`];
  });
}
