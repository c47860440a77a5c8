import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

/** A login lasts until it is killed. A session prints text, as some shells do, and runs its command on this machine. */
const SSH = `#!/bin/sh
[ "$1" != -G ] || { echo "connecttimeout \${CONFIGURED_TIMEOUT:-none}"; exit; }
echo "$@" >>"$0.log"
case " $* " in *" -N "*) echo; exec /bin/sleep 1000 ;; esac
for command; do :; done
printf 'Welcome\\nno line break'; echo 'You have mail' >&2
PATH=\${PATH_THERE:-$PATH} exec /bin/sh -c "$command"
`;

/**
 * Puts an `ssh` into a new subfolder of `folder`. `log` gets its arguments. $PATH_THERE is the PATH of the other host.
 * $CONFIGURED_TIMEOUT is the user's ConnectTimeout. The scenario "remote" uses the real one.
 */
export function fakeSsh(folder: string): { bin: string; env: { PATH: string }; log: string } {
  const bin = join(folder, 'bin');
  mkdirSync(bin);
  writeFileSync(join(bin, 'ssh'), SSH, { mode: 0o755 });
  return { bin, env: { PATH: `${bin}:${dirname(process.execPath)}:/usr/bin:/bin` }, log: join(bin, 'ssh.log') };
}
