/** Lists all that a script can type after `swarm`. */
import type { Command, Option } from 'commander';

/** Such as `-f=` and `--filter=`. The suffix tells whether the flag takes a value: always, or optionally (`[=]`). */
function listFlagSpellings({ short, long, required, optional }: Option): string[] {
  const suffix = required ? '=' : optional ? '[=]' : '';
  // Each boolean flag has hidden forms with a value, such as `--detach=false`.
  return [short, long].flatMap((name) => (name === undefined || name.includes('=') ? [] : [name + suffix]));
}

/** Returns the flags of each command and each alias, hidden or not, by names such as "swarm service list". */
export function listSpellings(command: Command, parent = ''): [name: string, flags: string[]][] {
  const flags = command.options.flatMap(listFlagSpellings).sort();
  return [command.name(), ...command.aliases()].flatMap((word): [string, string[]][] => {
    const name = `${parent} ${word}`.trim();
    return [[name, flags], ...command.commands.flatMap((child) => listSpellings(child, name))];
  });
}
