import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'node:test';
import { avoidEngineSocket, getDockerSocketPath, findEngineInEnv, getReadOnlySocketPath } from './address.js';

test('engine address: swarmd does not take its own API for its engine, whatever the path to it', (t) => {
  const host = mkdtempSync(join(tmpdir(), 'engine-address-'));
  t.after(() => rmSync(host, { recursive: true }));
  mkdirSync(join(host, 'run'));
  symlinkSync('run', join(host, 'link'));
  const engine = (DOCKER_HOST: string) => findEngineInEnv({ DOCKER_HOST }, join(host, 'run/swarm/swarm.sock'));
  const look = (): void => {
    for (const folder of ['run', 'link', 'run/../link', '/run']) {
      assert.equal(engine(`unix://${host}/${folder}/swarm/docker.sock`), undefined, folder);
      assert.equal(engine(`${host}/${folder}/swarm/read-only/docker.sock`), undefined, folder);
    }
  };
  look();
  mkdirSync(join(host, 'run/swarm/read-only'), { recursive: true });
  look();
  for (const other of [`unix://${host}/run/docker.sock`, 'tcp://10.0.0.1:2375']) assert.equal(engine(other), other);
  assert.equal(engine(''), undefined);
});

test("engine address: swarmd's sockets get their own folder if one would be the engine's", (t) => {
  const run = mkdtempSync(join(tmpdir(), 'engine-address-'));
  t.after(() => rmSync(run, { recursive: true }));
  symlinkSync('.', join(run, 'link'));
  const control = join(run, 'swarm.sock');
  const sockets = () => [getDockerSocketPath(control), getReadOnlySocketPath(control)];
  for (const other of [`unix://${run}/engine.sock`, 'tcp://10.0.0.1:2375']) avoidEngineSocket(other, control);
  assert.deepEqual(sockets(), [`${run}/docker.sock`, `${run}/read-only/docker.sock`]);
  const engine = `unix://${run}/link/docker.sock`;
  avoidEngineSocket(engine, control);
  assert.deepEqual(sockets(), [`${control}.d/docker.sock`, `${control}.d/read-only/docker.sock`]);
  assert.equal(findEngineInEnv({ DOCKER_HOST: engine }, control), engine);
});
