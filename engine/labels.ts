/** Docker's labels that tie the engine's containers and networks to objects of the cluster. */
export const NODE_LABEL = 'com.docker.swarm.node.id';
export const TASK_LABEL = 'com.docker.swarm.task.id';
export const SERVICE_NAME_LABEL = 'com.docker.swarm.service.name';
export const NETWORK_LABEL = 'com.docker.swarm.network.id';
