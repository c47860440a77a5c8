import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createServer, type Socket } from 'node:net';
import test from 'node:test';
import { SimClock, SystemClock } from '../../lib/clock.js';
import { hasCode } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import { runForOutput, runIfInstalled, SystemCommandRunner } from './commands.js';

const commands = new SystemCommandRunner({ clock: new SystemClock() });

test('commands: a program can read all of its input, also by opening it by name, as old versions of nft do', async () => {
  const text = 'add element\n'.repeat(100_000);
  assert.equal(await runForOutput(commands, ['cat'], text), text);
  assert.equal(await runForOutput(commands, ['cat', '/dev/stdin'], text), text);
  assert.equal(await runForOutput(commands, ['cat']), '');
});

test('commands: errors contain the program’s message; a missing optional program is no error', async () => {
  const failing = ['sh', '-c', 'echo no such chain >&2; exit 1'];
  for (const run of [runForOutput, runIfInstalled])
    await assert.rejects(
      run(commands, failing),
      (error) => hasCode(error, 'COMMAND_FAILED') && /no such chain/.test(String(error)),
    );
  await assert.rejects(runForOutput(commands, ['no-such-program']), (error) => hasCode(error, 'COMMAND_FAILED'));
  assert.equal(await runIfInstalled(commands, ['no-such-program']), undefined);
  assert.equal(await runIfInstalled(commands, ['sh', '-c', 'exit 127']), undefined);
});

test('commands: a program that the system cannot start fails like any other', async () => {
  const tooLong = ['true', 'x'.repeat(256 * 1024)];
  await assert.rejects(runForOutput(commands, tooLong, 'input'), (error) => hasCode(error, 'COMMAND_FAILED'));
  assert.deepEqual(await commands.run(['nothing']), { code: 127, stdout: '', stderr: 'nothing: not found\n' });
});

test('commands: arguments arrive as they are, and programs that run at once keep their outputs apart', async () => {
  const words = ['', ' ', "it's", '"$HOME" `id` $(id)', 'a\nb; exit', '*', '\\', '-n', 'größe', 'A=1', '#'];
  const run = (word: string, code: number) =>
    commands.run(['sh', '-c', `printf %s "$1"; printf '%s!' "$1" >&2; exit ${code}`, 'sh', word]);
  for (const round of [1, 2]) {
    const expected = words.map((word, code) => ({ code, stdout: word, stderr: `${word}!` }));
    assert.deepEqual(await Promise.all(words.map(run)), expected, `round ${round}`);
  }
  await assert.rejects(commands.run(['echo', 'a\0b']), /zero byte/);
});

test('commands: a program that hangs is killed, and the next one runs', async (t) => {
  const server = createServer().listen(0, '127.0.0.1');
  t.after(() => server.close());
  await once(server, 'listening');
  const clock = new SimClock();
  const slow = new SystemCommandRunner({ clock });
  const program = `require('node:net').connect(${JSON.stringify(server.address())}.port, '127.0.0.1').resume()`;
  const failed = assert.rejects(slow.run([process.execPath, '-e', program]), /not done after/);
  const [connection] = (await once(server, 'connection')) as [Socket];
  await Promise.all([once(connection.resume(), 'close'), clock.advance(limits.network_command_ms), failed]);
  assert.equal(await runForOutput(slow, ['echo', 'next']), 'next\n');
});

test('commands: after too much output, or the end of the shell that starts programs, the next one runs', async () => {
  await assert.rejects(commands.run(['yes']), /output is too large/);
  await assert.rejects(commands.run(['sh', '-c', 'kill -KILL $PPID']), /shell that starts it has ended/);
  assert.equal(await runForOutput(commands, ['echo', 'next']), 'next\n');
});

test('commands: a followed program reports its lines, and why it has ended', async () => {
  const lines: string[] = [];
  const follow = (...argv: string[]) => commands.follow(argv, (line) => lines.push(line), new AbortController().signal);
  assert.equal(await follow('sh', '-c', 'echo one; echo two; echo no such table >&2; exit 1'), 'no such table');
  assert.deepEqual(lines, ['one', 'two']);
  assert.match(await follow('no-such-program'), /not found/);
});

test('commands: a followed program ends when it is no longer wanted', async () => {
  const stop = new AbortController();
  let pid = 0;
  const onLine = (line: string): void => {
    pid = Number(line);
    stop.abort();
  };
  await commands.follow(['sh', '-c', 'echo $$; exec sleep 1000'], onLine, stop.signal);
  assert.throws(() => process.kill(pid, 0), { code: 'ESRCH' });
});

test('commands: a followed program ends with a parent that is killed', async (t) => {
  const server = createServer().listen(0, '127.0.0.1');
  t.after(() => server.close());
  await once(server, 'listening');
  // The program lives as long as its connection, and its end closes that.
  const program = `require('node:net').connect(${JSON.stringify(server.address())}.port, '127.0.0.1').resume()`;
  const script = `
    const { SystemCommandRunner } = await import('${new URL('commands.js', import.meta.url).href}');
    await new SystemCommandRunner({}).follow(process.argv.slice(1), () => {}, new AbortController().signal);`;
  const parent = spawn(process.execPath, ['--input-type=module', '-e', script, process.execPath, '-e', program]);
  const [connection] = (await once(server, 'connection')) as [Socket];
  parent.kill('SIGKILL');
  await once(connection.resume(), 'close');
});
