/** The stack file with which all edits begin. */
import { convertProject } from '../../../stackfiles/convert/convert.js';
import { loadStack } from '../../../stackfiles/load.js';
import { StackFileError } from '../../../stackfiles/problems.js';
import type { StackSpecs } from '../../../stackfiles/stack-specs.js';
import type { StackFile } from './keys.js';

export const STACK = 'shop';
/** A container with this command exits with 0 soon after its start, as those of jobs do. */
export const ONCE = 'once';

export const SHOP: StackFile = {
  services: {
    web: {
      image: 'app:1',
      ports: ['8080:80'],
      secrets: ['token'],
      depends_on: ['db'],
      'x-pre-deploy': 'migrate',
      deploy: { replicas: 2, 'x-route': 'shop.internal:80', update_config: { order: 'start-first' } },
    },
    db: { image: 'app:1', volumes: ['data:/data'], networks: ['default', 'back'], configs: ['settings'] },
    init: { image: 'app:1', command: ONCE, environment: { V: 1 }, restart: 'on-failure' },
  },
  networks: { back: {} },
  volumes: { data: {} },
  secrets: { token: { file: 'token' } },
  configs: { settings: { content: 'a' } },
};

/** Returns undefined if the file is refused. Each file that it names exists, and sets one variable. */
export function specsOf(file: StackFile): StackSpecs | undefined {
  try {
    const { project } = loadStack({
      files: [{ name: 'shop.yml', text: JSON.stringify(file) }],
      name: STACK,
      toDeploy: true,
      env: { a: '1', b: '2' },
      workingDir: '/shop',
      readFile: (path) => `FILE=${path}`,
      fileExists: (path) => !path.endsWith('.env'),
    });
    return convertProject(project, STACK);
  } catch (error) {
    if (error instanceof StackFileError) return undefined;
    throw error;
  }
}
