import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdtempDisposableSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'node:test';
import { withPipefail } from './pipefail.js';

/** Like dash before 0.5.13, whichever version this machine has. */
const OLD_SHELL = `#!/bin/sh
[ "$2" != pipefail ] || exit 2
exec /bin/sh "$@"`;

function run(script: string, shells: 'sh with pipefail' | 'old sh and bash' | 'old sh') {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'pipefail-'));
  const { path } = folder;
  if (shells === 'sh with pipefail') symlinkSync('/bin/bash', join(path, 'sh'));
  else writeFileSync(join(path, 'sh'), OLD_SHELL, { mode: 0o755 });
  if (shells === 'old sh and bash') symlinkSync('/bin/bash', join(path, 'bash'));
  const [program = '', ...args] = withPipefail(['sh', '-c', script, 'dump', 'shop']);
  return spawnSync(program, args, { env: { PATH: path }, input: 'input\n', encoding: 'utf8' });
}

for (const shells of ['sh with pipefail', 'old sh and bash'] as const)
  test(`a dump fails if the first command of its pipe does, with ${shells}`, () => {
    assert.equal(run('(echo half; exit 3) | /bin/cat', shells).status, 3);
    const { status, stdout } = run('(/bin/cat; echo "$0 $1") | /bin/cat', shells);
    assert.deepEqual([status, stdout], [0, 'input\ndump shop\n']);
  });

test('an image without pipefail refuses a pipe, and runs any other dump', () => {
  const { status, stdout, stderr } = run('echo whole | /bin/cat', 'old sh');
  assert.deepEqual([status, stdout], [1, '']);
  assert.match(stderr, /Leave the pipe out/);
  assert.equal(run('false || echo whole', 'old sh').stdout, 'whole\n');
});

test('a bar that is no pipe needs no pipefail', () => {
  for (const script of [
    `echo -F'|'x`,
    'echo "a|b" a\\|b',
    `echo "$(echo "a|b")" "it's|"`,
    'echo a # b | c',
    'echo a >|/dev/null',
    'case $1 in a|shop) echo a;; b | c) echo b;; esac',
  ])
    assert.equal(run(script, 'old sh').status, 0, script);
});

test('a pipe is found among quotes', () => {
  for (const script of [
    `false '|'|/bin/cat`,
    `false "it's" | /bin/cat && : "it's"`,
    'false \\" a#b | /bin/cat && : \\"',
    'x="$(false "a" | /bin/cat)"',
    'x="`false | /bin/cat`"',
    `# it's\nfalse | /bin/cat # it's`,
    `eval 'false | /bin/cat'`,
    `: <<E\nit's\nE\nfalse | /bin/cat`,
    'case a in a|b) (false|/bin/cat);; esac',
  ])
    assert.equal(run(script, 'old sh and bash').status, 1, script);
});
