/** The settings of swarmd's systemd unit that secure its share of CPU and memory on a busy host. */

/** The first line of the units that we have written. Only those may be changed. */
export const UNIT_HEADER = '# Written by "swarm init", "swarm join" or "swarm restore".';
/**
 * The same as dockerd's. The OOM killer kills tasks before swarmd, unless swarmd's memory use exceeds a task's by half
 * of the host's memory.
 */
export const OOM_SCORE = -500;

interface Setting {
  line: string;
  /**
   * The keys whose values the line would replace, or make systemd ignore. If a unit sets one of them, the line is not
   * added.
   */
  overrides: readonly string[];
}

export const OOM_SCORE_LINE = `OOMScoreAdjust=${OOM_SCORE}`;
const SETTINGS: readonly Setting[] = [
  // A container or another service has the weight 100. A higher weight takes nothing from them while swarmd is idle.
  { line: 'CPUWeight=1000', overrides: ['CPUWeight', 'CPUShares', 'StartupCPUShares'] },
  // Without it, the kernel evicts swarmd's code under memory pressure, and heartbeats wait for the disk.
  { line: 'MemoryLow=256M', overrides: ['MemoryLow', 'MemoryLimit'] },
  { line: OOM_SCORE_LINE, overrides: ['OOMScoreAdjust'] },
  // By default, systemd stops the whole service when the OOM killer takes any of its child programs.
  { line: 'OOMPolicy=continue', overrides: ['OOMPolicy'] },
];

/** Returns the lines that a unit lacks. `text` is the unit's file with its drop-ins. */
export function listMissingSettings(text: string): string[] {
  const keys = new Set([...text.matchAll(/^[ \t]*(\w+)[ \t]*=/gm)].map(([, key]) => key));
  return SETTINGS.filter(({ overrides }) => !overrides.some((key) => keys.has(key))).map(({ line }) => line);
}
