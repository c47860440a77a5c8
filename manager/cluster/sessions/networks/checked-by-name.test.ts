import assert from 'node:assert/strict';
import test from 'node:test';
import { makeTask } from '../../../../proto/objects.js';
import { isCheckedByName } from './checked-by-name.js';

const NAMES = ['shop_api', 'API'];
const env = ['URL=http://api:3000/', 'PEER=api'];

const cases: [test: string[], expected: boolean][] = [
  [['CMD', 'wget', '-qO-', 'http://api/'], true],
  [['CMD-SHELL', 'curl -f http://shop_api:8080/health || exit 1'], true],
  [['CMD', 'node', '-e', "fetch('http://api.backend:3000/x')"], true],
  [['CMD-SHELL', 'pg_isready --host=api'], true],
  [['CMD-SHELL', 'curl ${URL}health'], true],
  [['CMD', 'curl', 'http://localhost/api'], false],
  [['CMD', 'curl', 'http://api-docs/', 'http://tasks.api/'], false],
  [['CMD-SHELL', 'api members'], false],
  [['NONE'], false],
];
for (const [command, expected] of cases) {
  test(`checked by name: ${command.join(' ')}: ${expected}`, () => {
    const { spec } = makeTask({ spec: { container_spec: { env, healthcheck: { test: command } } } });
    assert.equal(isCheckedByName(spec, NAMES), expected);
  });
}

test('checked by name: the command of a readiness check counts too', () => {
  assert.ok(isCheckedByName(makeTask({ spec: { ready: { command: ['nc', '-z', 'api', '80'] } } }).spec, NAMES));
});
