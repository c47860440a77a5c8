/** Adds "Did you mean …?" to commander's errors for unknown options and misplaced stack files. */
import type { Command } from 'commander';

const MOUNT = '--mount type=volume,source=NAME,target=PATH, or type=bind for a folder of the node';
/** Options that people know from `docker run` and `docker compose`, and their equivalents in `swarm`. */
export const OPTION_EQUIVALENTS: Readonly<Record<string, string>> = {
  '--add-host': '--host',
  '--cpus': '--limit-cpu',
  '--file': '--compose-file',
  '--memory': '--limit-memory',
  '--memory-reservation': '--reserve-memory',
  '--net': '--network',
  '--pids-limit': '--limit-pids',
  '--port': '--publish',
  '--ports': '--publish',
  '--restart': '--restart-condition',
  '--volume': MOUNT,
  '-e': '--env',
  '-f': '--compose-file',
  '-l': '--label',
  '-m': '--limit-memory',
  '-p': '--publish',
  '-v': MOUNT,
};

/**
 * If commander's error `message` is about too many arguments, and some arguments are stack files, suggests passing
 * these with `-c`.
 */
export function withStackFileSuggestion(message: string, command: Command | undefined): string {
  const [fileOption] = command?.options.filter(({ long }) => long === '--compose-file') ?? [];
  const typed = command?.args ?? [];
  const isFile = (word: string): boolean => /\.ya?ml$/i.test(word);
  if (!command || !fileOption || !typed.some(isFile) || !/too many arguments/.test(message)) return message;
  const stackFiles = [
    (command.getOptionValue(fileOption.attributeName()) as string[] | undefined) ?? [],
    typed.filter(isFile),
  ].flat();
  const suggested = [...stackFiles.map((path) => `-c ${path}`), ...typed.filter((word) => !isFile(word))];
  return `${message.split('\n')[0]}\n(Did you mean ${suggested.join(' ')}?)\n`;
}

/**
 * If commander's error `message` is about an unknown option, adds the option that the user probably means. For example,
 * `service update` has `--env-add` instead of `--env`, where commander would suggest `--env-rm`.
 */
export function withOptionSuggestion(message: string, command: Command | undefined): string {
  const [, typed] = /unknown option '(--?[a-z][a-z-]*)/.exec(message) ?? [];
  if (typed === undefined || !command) return message;
  const [suggested = '', ...example] = (OPTION_EQUIVALENTS[typed] ?? typed).split(' ');
  const existingOption = [suggested, `${suggested}-add`, suggested.replace(/-add$/, '')].find((name) =>
    command.options.some(({ long }) => long === name),
  );
  if (existingOption === undefined) return message;
  return `${message.split('\n')[0]}\n(Did you mean ${[existingOption, ...example].join(' ')}?)\n`;
}
