/** For tests of copies of volumes. */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { after } from 'node:test';
import { pack } from 'tar-stream';

/** Creates everything that a copy could lose: links, times, holes, names. */
const FILL = String.raw`cd "$1"; umask 077
echo x >suid; ln suid suid2; chown 999:34567890 suid; chmod 6755 suid
touch -d @-86400.123456789 old; truncate -s 20M sparse; echo x >>sparse; mkfifo fifo; ln -s /nowhere link
for name in '\377\376' 'a\nb' '\\*?[x]' "$(printf 'n%.0s' $(seq 255))"; do : >"$(printf "$name")"; done; : >./-rf
folder=$(printf 'd%.0s' $(seq 250)); mkdir -p $folder/$folder/$folder/$folder; chmod 3751 .`;
/** Attributes in the form of an archive, since not every machine has programs that set them. */
const HIDDEN = {
  'SCHILY.xattr.user.note': 'a\0b',
  'SCHILY.xattr.security.capability': '\x01\0\0\x02\0\x04\0\0\0\0\0\0\0\0\0\0\0\0\0\0',
  'SCHILY.acl.access': 'user::rw-,user:1000:rw-,group::r--,mask::rw-,other::r--',
};
const ALL = ['--xattrs', '--xattrs-include=*', '--acls', '--numeric-owner', '--sort=name', '--format=pax'];
const SAME = '--pax-option=delete=atime,delete=ctime';
/** Returns an archive that is the same for two folders only if all of their content is. */
export const wholeOf = (folder: string): Buffer =>
  execFileSync('tar', ['c', '-C', folder, ...ALL, SAME, '.'], { maxBuffer: 2 ** 26 });

export async function fillWithOddFiles(folder: string): Promise<void> {
  execFileSync('bash', ['-ec', FILL, '-', folder]);
  const hidden = pack();
  hidden.entry({ name: 'hidden', pax: HIDDEN }, 'x');
  hidden.finalize();
  execFileSync('tar', ['x', '-C', folder, '--xattrs', '--xattrs-include=*', '--acls'], { input: await buffer(hidden) });
}

/** No real power failure follows in these tests, so their copies need not wait for the disk. */
export function withoutSync(env: NodeJS.ProcessEnv): void {
  const programs = mkdtempSync(join(tmpdir(), 'no-sync-'));
  symlinkSync('/bin/true', join(programs, 'sync'));
  env['PATH'] = `${programs}:${env['PATH']}`;
  after(() => rmSync(programs, { recursive: true }));
}
