import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { listEmulatedArchitectures } from './emulation.js';

const AMD64 = '7f454c4602010100000000000000000002003e00';
const ARM = '7f454c4601010100000000000000000002002800';
const ARM64 = '7f454c460201010000000000000000000200b700';
const ARM64_BIG_ENDIAN = '7f454c46020201000000000000000000000200b7';
const RISCV32 = '7f454c460101010000000000000000000200f300';
const S390X = '7f454c4602020100000000000000000000020016';

/** A handler, as the kernel prints it. */
const handler = (magic: string, { state = 'enabled', offset = 0 } = {}): string =>
  `${state}\ninterpreter /usr/bin/emulator\nflags: POCF\noffset ${offset}\nmagic ${magic}\nmask ${'f'.repeat(magic.length)}\n`;

function folderWith(t: TestContext, files: Record<string, string>): string {
  const folder = mkdtempSync(join(tmpdir(), 'swarm-binfmt-'));
  t.after(() => rmSync(folder, { recursive: true }));
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
  return folder;
}

test('emulation: a handler counts by its ELF header, whatever its name', async (t) => {
  const files = {
    status: 'enabled\n',
    rosetta: handler(AMD64),
    'qemu-x86_64': handler(AMD64),
    a: handler(S390X),
    b: handler(ARM),
    c: handler(ARM64),
  };
  const folder = folderWith(t, files);
  mkdirSync(join(folder, 'register')); // reading it fails, as in the kernel
  assert.deepEqual(await listEmulatedArchitectures(folder), ['amd64', 'arm', 'arm64', 's390x']);
});

test('emulation: disabled handlers, and those for other kinds of files, do not count', async (t) => {
  const folder = folderWith(t, {
    status: 'enabled\n',
    'qemu-aarch64': handler(ARM64, { state: 'disabled' }),
    'qemu-aarch64_be': handler(ARM64_BIG_ENDIAN),
    'qemu-riscv32': handler(RISCV32),
    embedded: handler(AMD64, { offset: 8 }),
    elf: handler('7f454c46'),
    jar: handler('504b0304'),
    wine: 'enabled\ninterpreter /usr/bin/wine\nflags: \nextension .exe\n',
  });
  assert.deepEqual(await listEmulatedArchitectures(folder), []);
});

test('emulation: there is none if binfmt_misc is switched off, not mounted, or not in the kernel', async (t) => {
  assert.deepEqual(
    await listEmulatedArchitectures(folderWith(t, { status: 'disabled\n', rosetta: handler(AMD64) })),
    [],
  );
  assert.deepEqual(await listEmulatedArchitectures(folderWith(t, {})), []);
  assert.deepEqual(await listEmulatedArchitectures(join(folderWith(t, {}), 'missing')), []);
});

test('emulation: it is not known if a handler cannot be read', async (t) => {
  const folder = folderWith(t, { status: 'enabled\n' });
  mkdirSync(join(folder, 'rosetta'));
  assert.equal(await listEmulatedArchitectures(folder), undefined);
});
