// Tier: promises
// Promise: Bring your Compose project and your Docker tools
// Failure: a stack of a Docker Swarm gets a bad release, one of its hosts is drained, and another loses power
import test from 'node:test';
import { compareWithDockerSwarm } from '../../docker-swarm/comparison.js';
import { SHORT_MONTH } from '../../docker-swarm/month.js';

test('after releases, a drain and a lost host, visitors get the same as under Docker Swarm, except as documented', (t) =>
  compareWithDockerSwarm(t, SHORT_MONTH));
