/** The refusals. Shells that work need an engine, and are in e2e/page/tours/terminal.ts. */
import assert from 'node:assert/strict';
import { PassThrough, Readable, Duplex } from 'node:stream';
import test from 'node:test';
import { EngineFailure } from '../../../engine/client.js';
import type { ContainerLocation } from '../../../engine/container-location.js';
import type { WebUiCallContext } from '../context.js';
import { openShell } from './shell.js';

const PLACE: ContainerLocation = { id: 'c', task: 'web.1', taskId: 't', nodeId: 'n', node: 'h1' };

/** Each program prints `output`, or the engine refuses it. */
function opened(places: ContainerLocation[], output: string | Error, task = 't') {
  const streams: Duplex[] = [];
  const docker = {
    get: () => Promise.resolve(places),
    post: () => (output instanceof Error ? Promise.reject(output) : Promise.resolve({ Id: 'e' })),
    upgrade: () => {
      streams.unshift(
        // @ts-expect-error: @types/node lacks the pair of Node.js streams that `from` accepts.
        Duplex.from({ readable: Readable.from([Buffer.from(String(output))]), writable: new PassThrough() }),
      );
      return Promise.resolve(streams[0]);
    },
  };
  const context = { docker, user: { name: 'ana' }, call: { signal: new AbortController().signal } };
  return { streams, shell: openShell(context as unknown as WebUiCallContext, task, { rows: 24, columns: 80 }) };
}

test('terminal: only the id of a task whose container is open gets a shell', async () => {
  await assert.rejects(opened([PLACE], '7\r\n', 'web').shell, { code: 'NOT_FOUND' });
  const { shell, streams } = opened([{ ...PLACE, closed: 'a label forbids it' }], '7\r\n');
  await assert.rejects(shell, { code: 'CONTAINER_CLOSED', message: /web.1 .* a label forbids it/ });
  assert.equal(streams.length, 0);
});

test('terminal: an image without a shell, and a refusal of the engine, are explained', async () => {
  const { shell, streams } = opened([PLACE], 'exec: "sh": executable file not found\r\n');
  await assert.rejects(shell, { code: 'NO_SHELL', message: /web.1.*executable file not found/ });
  assert.deepEqual(
    streams.map(({ destroyed }) => destroyed),
    [true, true],
  );
  await assert.rejects(opened([PLACE], new EngineFailure(409, 'it is paused')).shell, {
    message: 'the shell could not start: it is paused',
  });
});
