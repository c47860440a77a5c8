/** The call in which a manager asks a node about Docker Compose projects, whose data a new stack may take over. */
import type { ComposeProject } from '../../../proto/gen/swarm/v1/ComposeProject.js';

export interface ComposeCalls {
  /** Returns the Docker Compose projects on the node's engine, and those of `volumes` that exist there. */
  'compose-projects': { request: { volumes: string[] }; result: { projects: ComposeProject[]; existing: string[] } };
}
