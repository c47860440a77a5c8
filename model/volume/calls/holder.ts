/**
 * The calls to a "holder": a node that keeps repositories of the built-in backup target in folders. It has none of
 * their passwords, and runs no restic for these calls.
 */

/** Names a repository of the built-in target. */
export interface HeldLocation {
  /** The name of its folder: letters and digits. */
  id: string;
  /** Its holder. */
  nodeId: string;
}

/**
 * What a call may do with a repository. `store` adds data within the holder's budget. `clean` removes data, and may
 * pass the budget by a little, since restic must rewrite files in order to free space.
 */
export type RepositoryAccess = 'read' | 'store' | 'clean';

/** Lets one call reach one repository. The manager that makes the call adds it (manager/access/tunnels/relay.ts). */
export interface RepositoryGrant {
  /** Random. Also the id of the tunnels that lead to the repository. */
  id: string;
  /** For messages. */
  holderName: string;
  /** Where the called node opens these tunnels. Undefined if it is the holder. */
  managerAddr?: string;
}

/** The share of a node's disk for repositories, and for the private copies from which they are filled. */
export interface BackupBudget {
  /** What backups may still add. */
  roomBytes: number;
  /** What the repositories must give up. The node has then already removed its private copies. */
  excessBytes: number;
  /** A node of 0.25.0 does not count them. */
  excessInodes?: number;
}

/** A repository that its holder may remove by itself when its disk is almost full. */
export interface EvictableRepository {
  id: string;
  /** No better copy is elsewhere, so it goes after the others. */
  isNeeded: boolean;
  /** The data is on the holder itself, so the loss of another host cannot make this its only copy. */
  isDataLocal: boolean;
}

export interface MeasuredRepository {
  id: string;
  bytes: number;
  /** It is so small that giving it up would not help the disk. */
  isNegligible?: boolean;
}

export interface HolderCalls {
  /**
   * Serves one repository on the connections of a grant, until the caller ends the call. Sends one byte as its download
   * when it is ready.
   */
  'holder-open': { request: { id: string; grantId: string; access: RepositoryAccess }; result: object };
  /**
   * Lists the node's repositories, including those whose creation or removal was interrupted. `evictable` replaces the
   * node's earlier list. `evicted` names those that it has removed by itself, until `holder-remove` confirms each.
   */
  'holder-measure': {
    request: { evictable?: EvictableRepository[] };
    result: { repositories: MeasuredRepository[]; evicted?: string[]; budget: BackupBudget };
  };
  /** Removes a repository if it exists. That needs no free space. */
  'holder-remove': { request: { id: string }; result: object };
}

/** A request to this path, followed by a grant's id, upgrades its connection to restic's REST protocol. */
export const REPOSITORIES_PATH = '/repositories/';
