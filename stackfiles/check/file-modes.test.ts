import assert from 'node:assert/strict';
import { basename } from 'node:path';
import test from 'node:test';
import { loadStack } from '../load.js';

const FILES: Record<string, string> = {
  script: '#!/bin/sh\n',
  key: '-----BEGIN OPENSSH PRIVATE KEY-----\n',
  password: 'psst',
};

function listWarnings(grants: string): string[] {
  const text = `services: {web: {image: a, ${grants}}}
secrets: {key: {file: key}, password: {file: password}}
configs: {script: {file: script}, inline: {content: "#!/bin/sh"}}`;
  const readFile = (path: string): string => FILES[basename(path)] ?? assert.fail(path);
  return loadStack({ files: [{ name: 's.yml', text }], env: {}, workingDir: '/w', readFile, toDeploy: true }).warnings;
}

test('file modes: a script and an SSH key get a warning until they have a mode', () => {
  const [script = '', key = '', ...others] = listWarnings('secrets: [key, password], configs: [script, inline]');
  assert.match(script, /^configs\.script: .*"mode: 0555"/);
  assert.match(key, /^secrets\.key: .*"mode: 0400"/);
  assert.deepEqual(others, []);
  assert.deepEqual(listWarnings('secrets: [{source: key, mode: 0400}], configs: [{source: script, mode: 0444}]'), []);
});
