import assert from 'node:assert/strict';
import test from 'node:test';
import { makeTask } from '../../proto/objects.js';
import { listStopSignalWarnings } from './stop-signal.js';

function advise(args: string[], init = false): string {
  const status = { state: 'shutdown', container_status: { exit_code: 137 } } as const;
  const task = makeTask({ service_name: 'db', spec: { container_spec: { args, init } }, status });
  return listStopSignalWarnings([task])
    .join()
    .replace(/^.*killed after 10s\. /, '');
}

test('a killed task is first advised to get more time', () => {
  const scripts = ['sleep 5; exec mongod', 'trap flush TERM; while :; do sleep 1; done'];
  for (const args of [[], ['mongod', '--mode', 'sleep', '5'], ...scripts.map((script) => ['sh', '-c', script])])
    assert.match(advise(args), /^If it needs more time, raise stop_grace_period\..*"init: true"$/, args.join(' '));
  assert.match(advise(['sleep', '1d'], true), /^If it needs more time, .* check stop_signal$/);
});

test('a command without a handler for the signal is only advised to use an init', () => {
  const scripts = ['sleep 1d', 'app & exec /bin/tail -f log', 'while :; do work; done\n'];
  for (const args of [['sleep', '1d'], ...scripts.map((script) => ['sh', '-ec', script])])
    assert.match(advise(args), /^Its command ignores signals .* "init: true"$/, args.join(' '));
});
