/** Flags that related commands share are described once, at one of them. */

export interface FlagHelp {
  name: string;
  /** With its short form and its value. */
  usage: string;
  meaning: string;
  /** The heading above it in the help, or "". */
  heading: string;
}

/**
 * For each command, the command that describes the flags of both. Commands that share only a few short flags are not
 * here, since following a link would take longer than reading those.
 */
export const DESCRIBED_AT: Readonly<Record<string, string>> = {
  'swarm dns update': 'swarm dns add',
  'swarm join': 'swarm init',
  'swarm node add': 'swarm init',
  'swarm manager restore': 'swarm init',
  'swarm service logs': 'swarm logs',
  'swarm service update': 'swarm service create',
  'swarm stack env import': 'swarm stack env set',
  'swarm stack env rm': 'swarm stack env set',
  'swarm stack logs': 'swarm logs',
  'swarm stack plan': 'swarm stack deploy',
  'swarm start-daemon': 'swarm init',
  'swarm backup-target update': 'swarm backup-target create',
};

const DEFAULT = / \(default[^()]*\)$/;

/** Divides `flags` by how they compare with those that are `described` elsewhere. */
export function divideFlags(
  flags: readonly FlagHelp[],
  described: readonly FlagHelp[],
): Record<'own' | 'same' | 'withoutDefault', FlagHelp[]> {
  const divided: ReturnType<typeof divideFlags> = { own: [], same: [], withoutDefault: [] };
  for (const flag of flags) {
    const meaning = described.find(({ usage }) => usage === flag.usage)?.meaning;
    if (meaning === flag.meaning) divided.same.push(flag);
    else if (meaning?.replace(DEFAULT, '') === flag.meaning) divided.withoutDefault.push(flag);
    else divided.own.push(flag);
  }
  return divided;
}
