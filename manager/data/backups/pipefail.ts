/** Makes a user's `dump` or `load` fail if any command of a pipe does. Otherwise half a dump would count as a good one. */

/**
 * Starts the shell `$0` with `pipefail`. Debian's dash lacks that option, so bash takes its place, with the same `echo`.
 * An unknown option ends a shell, so another process tries it.
 */
const LAUNCHER = `"$0" -o pipefail -c : </dev/null >/dev/null 2>&1 && exec "$0" -o pipefail "$@"
command -v bash >/dev/null && exec bash --norc --posix -O xpg_echo -o pipefail "$@"
echo "the command has a pipe, but $0 cannot tell if its first part fails, and the image has no bash. Leave the pipe out" >&2
exit 1`;

export function withPipefail(command: readonly string[]): string[] {
  const [shell = '', options = '', script = ''] = command;
  const hasPipe = /(^|\/)(a|ba|da)?sh$/.test(shell) && /^-[a-z]*c[a-z]*$/.test(options) && /[^|]\|[^|]/.test(script);
  return hasPipe ? [shell, '-c', LAUNCHER, ...command] : [...command];
}
