import assert from 'node:assert/strict';
import test from 'node:test';
import { loadFiles } from '../testing/files.js';
import { convertProject } from './convert.js';

test('a link is a dependency, unless it is one already or would close a cycle', () => {
  const text = `services:
  api: {image: a, links: [db, "cache:redis", "cache:sessions", missing], depends_on: {db: {condition: service_healthy}}}
  cache: {image: a, links: [cache, web]}
  db: {image: a}
  web: {image: a, depends_on: [api]}`;
  const { services } = convertProject(loadFiles({ 'a.yml': text }).project, 's');
  assert.deepEqual(
    services.flatMap(({ name, depends_on }) =>
      (depends_on ?? []).map(({ service, condition }) => `${name} ${service} ${condition}`),
    ),
    ['s_api s_cache started', 's_api s_db healthy', 's_web s_api started'],
  );
});
