import assert from 'node:assert/strict';
import { test } from 'node:test';
import { blockedByUfw } from './obstacles.js';

const withRules = (...rules: string[]): number[] =>
  blockedByUfw(
    ['-P INPUT DROP', '-A INPUT -j ufw-before-input', ...rules.map((rule) => `-A ufw-user-input ${rule}`)].join('\n'),
  );

test('proxy obstacles: finds the ports that an enabled ufw has no rule for', () => {
  assert.deepEqual(blockedByUfw('-P INPUT ACCEPT\n-A INPUT -j ufw-before-input'), []);
  assert.deepEqual(withRules('-p tcp -m tcp --dport 8080 -j ACCEPT', '-s 10.0.0.0/8 -j ACCEPT'), [80, 443]);
  assert.deepEqual(withRules('-p tcp -m tcp --dport 80 -j ACCEPT', '-p udp -m udp --dport 443 -j ACCEPT'), [443]);
  assert.deepEqual(withRules('-s 10.1.0.1/32 -p tcp -m multiport --dports 80,400:500 -j ACCEPT'), []);
  assert.deepEqual(withRules('-i eth0 -j ACCEPT'), []);
});
