// Tier: rest
import test from 'node:test';
import { histories, losses } from './postgres-cases.js';

test('postgres restore, version 15: moments, timelines, and the guide', (t) => histories(t, 15));
test('postgres restore, version 15: nodes that are cut off or lost', (t) => losses(t, 15));
