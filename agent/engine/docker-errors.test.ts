import assert from 'node:assert/strict';
import test from 'node:test';
import { EngineFailure } from '../../engine/client.js';
import { isRegistryUnresponsive } from '../../lib/registry-unreachable.js';
import { toEngineError, createImageNotFoundError } from './docker-errors.js';

test('pulls that fail for the same reason have the same error, whatever port was used', () => {
  const asked = (port: number): string =>
    createImageNotFoundError(
      'a:1',
      `lookup r on 10.0.0.254:53: read udp 10.0.0.1:${port}->10.0.0.254:53: connection refused`,
    ).message;
  assert.equal(asked(40_001), asked(40_002));
  assert.match(asked(1), /10\.0\.0\.1->10\.0\.0\.254:53: connection refused$/);
});

test('a missing host folder: the error first says so, then names the folder, then says how to fix it', () => {
  const detail = 'invalid mount config for type "bind": bind source path does not exist: /var/lib/app data';
  const { message } = toEngineError(new EngineFailure(400, detail), { addr: 'a', action: 'creating container failed' });
  assert.match(
    message,
    /^bind source path does not exist: \/var\/lib\/app data\. If another node has its data, .* Create the path only if .*without any files$/,
  );
});

test('if something that a container needs to start is missing, the container itself is not reported as missing', () => {
  const about = { addr: 'a', action: 'starting container failed', container: 'c1' };
  const codeOf = (detail: string): string => toEngineError(new EngineFailure(404, detail), about).code;
  assert.equal(codeOf('network shop_default not found'), 'ENGINE_REFUSED');
  const subpath = 'cannot access path /var/lib/docker/volumes/v/_data/a: no such file or directory';
  assert.equal(codeOf(subpath), 'ENGINE_REFUSED');
  assert.equal(codeOf('No such container: c1'), 'CONTAINER_NOT_FOUND');
  assert.equal(codeOf('No such container: network.1.c1 not found'), 'CONTAINER_NOT_FOUND');
});

test('an engine whose containerd restarts is unreachable, and has not refused the request', () => {
  const about = { addr: 'a', action: 'starting container failed', container: 'c1' };
  const codeOf = (status: number, detail: string): string =>
    toEngineError(new EngineFailure(status, detail), about).code;
  const refused = 'dial unix /run/containerd/containerd.sock: connect: connection refused';
  assert.equal(codeOf(503, `Unavailable: connection error: desc = "${refused}"`), 'ENGINE_UNREACHABLE');
  assert.equal(codeOf(500, `connection error: desc = "${refused}": unavailable`), 'ENGINE_UNREACHABLE');
  assert.equal(codeOf(500, 'error while mounting volume: the server is unavailable'), 'ENGINE_REFUSED');
});

test('docker errors: a registry that is unavailable is not taken for the engine, and counts as giving no answer', () => {
  for (const [status, message] of [
    [500, 'error from registry: unavailable'],
    [500, 'error from registry: unavailable\nunavailable'],
    [503, 'error from registry: The service is temporarily unavailable.'],
  ] as const) {
    const error = toEngineError(new EngineFailure(status, message), { addr: 'a', action: 'pulling image failed' });
    assert.deepEqual([error.code, isRegistryUnresponsive(error.message)], ['ENGINE_REFUSED', true], message);
  }
});

test('an image whose layers are missing counts as missing, so that the node pulls it or uses its copy', () => {
  const about = { addr: 'a', action: 'creating container failed', image: 'web:1' };
  const detail = `failed to get reader from content store: content digest sha256:${'1'.repeat(64)}: not found`;
  for (const status of [404, 500])
    assert.equal(toEngineError(new EngineFailure(status, detail), about).code, 'IMAGE_NOT_FOUND');
});
