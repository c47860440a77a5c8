// Tier: rest
import test from 'node:test';
import { compareWithDockerSwarm } from '../../docker-swarm/comparison.js';
import { MONTH } from '../../docker-swarm/month.js';
import { traefikImage } from '../../images/servers.js';
import { available } from '../available.js';

test('for a month, visitors get the same as under Docker Swarm, except as documented', async (t) => {
  const traefik = await available(t, traefikImage('traefik:v3'));
  if (traefik) await compareWithDockerSwarm(t, MONTH, traefik);
});
