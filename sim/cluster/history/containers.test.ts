import assert from 'node:assert/strict';
import test from 'node:test';
import { SECOND, sleep } from '../../../lib/clock.js';
import { assertEvery } from '../../../lib/testing/every.js';
import { createSimulatedBackend } from './backend.js';

test('history containers: the run of a container ends when it is removed without a stop', async () => {
  await createSimulatedBackend()({ hosts: ['h1'], managers: 1 }, 1, async (backend) => {
    const run = (line: string) =>
      backend.run({
        host: 'h1',
        args: line.split(' '),
        files: {},
        answer: 'y',
        onOutput: () => undefined,
        timeout: 90 * SECOND,
      });
    assert.equal(await run(`service create --no-resolve-image --name web ${backend.images.app}`), 'ok');
    // The daemon dies before it stops a container, so they all go with the engine's reset.
    const leaving = run('leave --force');
    await sleep(backend.clock, 101);
    const restart = await backend.inject({ type: 'kill-daemon', host: 'h1', choice: 0 });
    await restart();
    assert.equal(await leaving, 'ok');
    const runs = (await backend.listRuns()).filter(({ service }) => service === 'web');
    assertEvery(runs, ({ end }) => end !== undefined);
    assert.equal(runs.at(-1)?.exitCode, 137);
  });
});

test('history containers: a later version cannot convert data through a read-only mount', async () => {
  await createSimulatedBackend()({ hosts: ['h1'], managers: 1 }, 1, async (backend) => {
    const start = async (name: string, version: number, option: string): Promise<number | undefined> => {
      const image = backend.images.app.replace(/:\d+$/, `:${version}`);
      const flags = `--detach --restart-condition none --env DATA_DIR=/data --mount source=data,target=/data${option}`;
      const args = `service create --no-resolve-image --name ${name} ${flags} ${image}`.split(' ');
      await backend.run({ host: 'h1', args, files: {}, answer: 'y', onOutput: () => undefined, timeout: 90 * SECOND });
      await sleep(backend.clock, 10 * SECOND);
      const run = (await backend.listRuns()).find(({ service }) => service === name);
      assert.ok(run);
      return run.exitCode;
    };
    assert.equal(await start('copy', 2, ',readonly'), 1);
    assert.equal(await start('original', 1, ''), undefined);
  });
});
