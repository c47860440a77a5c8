// Tier: rest
import test from 'node:test';
import { histories, losses } from './postgres-cases.js';
import { mishaps } from './postgres-stories.js';

test('postgres restore, version 18: a dropped table and a lost host', (t) => mishaps(t, 18));
test('postgres restore, version 18: moments, timelines, and the guide', (t) => histories(t, 18));
test('postgres restore, version 18: nodes that are cut off or lost', (t) => losses(t, 18));
