import { makeServiceSpec } from '../../proto/objects.js';
import type { ServiceSpec } from '../../proto/types.js';
import { convertProject } from '../convert/convert.js';
import { loadFiles } from './files.js';

/** Converts a file that knows the external networks "proxy" and "mail". `services`: the YAML of each one's keys. */
export function convertSharing(stack: string, services: Record<string, string>): ServiceSpec[] {
  const lines = Object.entries(services).map(([name, keys]) => `  ${name}: { image: app, ${keys} }`);
  const text = ['services:', ...lines, 'networks: { proxy: { external: true }, mail: { external: true } }'].join('\n');
  const { services: specs } = convertProject(loadFiles({ 'a.yml': text }).project, stack);
  return specs.map((spec) =>
    makeServiceSpec({ ...spec, mode: { replicated: { replicas: 1, ...spec.mode?.replicated } } }),
  );
}
