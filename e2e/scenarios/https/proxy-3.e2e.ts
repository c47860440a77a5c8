// Tier: rest
import test from 'node:test';
import { proxySuite } from '../../proxy/suite.js';

test('proxy: one node with the newest HAProxy of Debian', (t) => proxySuite(t, 'sid'));
