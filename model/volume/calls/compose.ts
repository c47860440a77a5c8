import type { ComposeProject } from '../../../proto/gen/swarm/v1/ComposeProject.js';

export interface ComposeCalls {
  /** Returns the projects of Docker Compose on the node's engine, and which of `volumes` that engine has. */
  'compose-projects': { request: { volumes: string[] }; result: { projects: ComposeProject[]; existing: string[] } };
}
