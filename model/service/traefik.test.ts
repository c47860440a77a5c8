import assert from 'node:assert/strict';
import test from 'node:test';
import { isTraefikRoutingToTasks } from './traefik.js';

test('traefik: labels decide whether Traefik connects to tasks', () => {
  const router = { 'traefik.http.routers.web.rule': 'Host(`example.com`)' };
  const cases: [Record<string, string>, boolean][] = [
    [{}, false],
    [{ 'com.example.traefik.enable': 'true' }, false],
    [router, true],
    [{ ...router, 'traefik.enable': 'true' }, true],
    [{ ...router, 'traefik.enable': 'false' }, false],
    [{ ...router, 'traefik.swarm.lbswarm': 'true' }, false],
    [{ ...router, 'Traefik.Docker.LBSwarm': 'True' }, false],
    [{ ...router, 'traefik.swarm.lbswarm': 'false' }, true],
  ];
  for (const [labels, expected] of cases)
    assert.equal(isTraefikRoutingToTasks(labels), expected, JSON.stringify(labels));
});
