import assert from 'node:assert/strict';
import test from 'node:test';
import { findProgramByImage, PROGRAMS } from './programs.js';

test('programs: an image is known with any registry, tag and digest', () => {
  const find = (image: string): string | undefined => findProgramByImage(image)?.name;
  assert.equal(find('registry.test:5000/library/postgres:17@sha256:0a'), 'PostgreSQL');
  assert.equal(find('registry.test:5000/redict'), 'Redis');
  assert.equal(find('mcr.microsoft.com/mssql/server:2022-latest'), 'SQL Server');
  assert.equal(find('nats@sha256:0a'), 'NATS');
});

test('programs: an exporter, an admin tool or a client is not the program in its name', () => {
  const tools = [
    ...['oliver006/redis_exporter', 'prometheuscommunity/postgres-exporter', 'mongo-express', 'redis/redisinsight'],
    ...['provectuslabs/kafka-ui', 'minio/mc', 'vaultwarden/server', 'acme/app:redis', 'acme/dragonfly_exporter'],
  ];
  assert.deepEqual(tools.filter(findProgramByImage), []);
});

test('programs: no two rows claim one name, image, port or marker file', () => {
  const claims = PROGRAMS.flatMap(({ name, images = [], ports = [], markerFiles = [] }) => [
    `name ${name}`,
    ...[...images, ...ports, ...markerFiles].map(String),
  ]);
  assert.deepEqual([...new Set(claims)], claims);
});
