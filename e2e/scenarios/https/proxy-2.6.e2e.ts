// Tier: rest
import test from 'node:test';
import { proxySuite } from '../../proxy/suite.js';

test('proxy: one node with HAProxy 2.6', (t) => proxySuite(t, 'bookworm'));
