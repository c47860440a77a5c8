/** Makes a user's `dump` or `load` fail if any command of a pipe does. Otherwise half a dump would count as a good one. */

/**
 * Starts the shell `$0` with `pipefail`. Debian's dash lacks that option, so bash takes its place, with the same `echo`.
 * An unknown option ends a shell, so another process tries it.
 */
const LAUNCHER = `"$0" -o pipefail -c : </dev/null >/dev/null 2>&1 && exec "$0" -o pipefail "$@"
command -v bash >/dev/null && exec bash --norc --posix -O xpg_echo -o pipefail "$@"
echo "the command has a pipe, but $0 cannot tell if its first part fails, and the image has no bash. Leave the pipe out" >&2
exit 1`;

const PIPE = /[^|>]\|[^|]/;
/** Such as `a|b)`, where a `case` expects its patterns. */
const CASE_PATTERNS = /(\bcase\s+\S+\s+in\s|;;)\s*[^\s()|;]+(\s*\|\s*[^\s()|;]+)+\s*\)/g;

/** Replaces quoted text and comments. The commands that are substituted within double quotes stay. */
function removeQuotedText(script: string): string {
  const closers: string[] = [];
  let code = '';
  for (let rest = script; rest !== '';) {
    const isQuoted = closers.at(-1) === '"';
    const inert = (isQuoted ? /^\\./s : /^(\\.|'[^']*'|\s#[^\n]*)/s).exec(rest)?.[0];
    const token = inert ?? (rest.startsWith('$(') ? '$(' : rest.charAt(0));
    if (token === closers.at(-1)) closers.pop();
    else if (token === '"' || token === '`') closers.push(token);
    else if (token === '$(' || (token === '(' && !isQuoted)) closers.push(')');
    code += inert !== undefined || isQuoted ? '_' : token;
    rest = rest.slice(token.length);
  }
  return code;
}

/** `eval` runs quoted text, and a here-document may have unpaired quotes. With either, each bar counts. */
const containsPipe = (script: string): boolean =>
  PIPE.test(/\beval\s|<</.test(script) ? script : removeQuotedText(` ${script}`).replace(CASE_PATTERNS, ' '));

export function withPipefail(command: readonly string[]): string[] {
  const [shell = '', options = '', script = ''] = command;
  const needsPipefail = /(^|\/)(a|ba|da)?sh$/.test(shell) && /^-[a-z]*c[a-z]*$/.test(options) && containsPipe(script);
  return needsPipefail ? [shell, '-c', LAUNCHER, ...command] : [...command];
}
