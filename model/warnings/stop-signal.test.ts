import assert from 'node:assert/strict';
import test from 'node:test';
import { makeTask } from '../../proto/objects.js';
import { listStopSignalWarnings } from './stop-signal.js';
import { accessTo } from './testing/cluster.js';

/** Without `config`, no node has the image. */
async function warn(container: object, config?: object): Promise<string> {
  const status = { state: 'shutdown', container_status: { exit_code: 137 } } as const;
  const task = makeTask({ service_name: 'db', spec: { container_spec: { image: 'db', ...container } }, status });
  return (await listStopSignalWarnings([task], accessTo({ images: config ? { db: config } : {} }))).join();
}
const advise = async (args: string[], init = false): Promise<string> =>
  (await warn({ args, init })).replace(/^.*killed after 10s\. /, '');

test("the signal is the service's, or else that of its image", async () => {
  assert.equal(await warn({}, { StopSignal: 'SIGKILL' }), '');
  assert.match(await warn({}, { StopSignal: 'SIGQUIT' }), /exit on SIGQUIT,/);
  assert.match(await warn({ stop_signal: 'SIGINT' }, { StopSignal: 'SIGKILL' }), /exit on SIGINT,/);
  assert.match(await warn({}, {}), /exit on SIGTERM,/);
  assert.match(await warn({}), /exit on its stop signal,/);
});

test('a killed task is first advised to get more time', async () => {
  const scripts = ['sleep 5; exec mongod', 'trap flush TERM; while :; do sleep 1; done'];
  for (const args of [[], ['mongod', '--mode', 'sleep', '5'], ...scripts.map((script) => ['sh', '-c', script])])
    assert.match(
      await advise(args),
      /^If it needs more time, raise stop_grace_period\..*"init: true"$/,
      args.join(' '),
    );
  assert.match(await advise(['sleep', '1d'], true), /^If it needs more time, .* check stop_signal$/);
});

test('a command without a handler for the signal is only advised to use an init', async () => {
  const scripts = ['sleep 1d', 'app & exec /bin/tail -f log', 'while :; do work; done\n'];
  for (const args of [['sleep', '1d'], ...scripts.map((script) => ['sh', '-ec', script])])
    assert.match(await advise(args), /^Its command ignores signals .* "init: true"$/, args.join(' '));
});
