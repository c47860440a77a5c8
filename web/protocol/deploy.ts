/** The calls that deploy a stack from files that the browser uploads. The server keeps no files between calls. */
import type { DeployProgressLine } from '../../client/stack/progress-lines.js';
import type { ActionPlan } from './actions.js';
import type { CallSignature } from './messages.js';

/** Everything that the stack's files can refer to. Nothing is read from the server's disk or environment. */
export interface StackUpload {
  /** `path` is relative to the folder in which `swarm stack deploy` would run. `data` is the content in base64. */
  files: { path: string; data: string }[];
  /** The paths of the Compose files. Later ones override earlier ones. */
  compose: string[];
  /** Lines of NAME=value. They take the place of the command's environment variables. */
  variables: string;
  /** The stack's name. "" uses the name in the Compose files. */
  name: string;
  /**
   * Set if the files are an edit of those that the managers store for the stack `name`: the id of that definition. The
   * deploy then keeps the stack's project files, built images and secrets.
   */
  base?: string;
}

/** A position in an uploaded file. Lines and columns count from 1. */
export interface UploadLocation {
  path: string;
  line: number;
  column: number;
}

export interface UploadDiagnostic {
  severity: 'error' | 'warning';
  text: string;
  place?: UploadLocation;
  /** Set if the diagnostic is about a variable that has no value. */
  variable?: string;
}

export interface UploadCheckResult {
  /** The stack's name. "" if it is missing or invalid, in which case `nameProblem` says why. */
  name: string;
  nameProblem: string;
  /** The number of services. */
  services: number;
  /** Errors first, then warnings. */
  remarks: UploadDiagnostic[];
  /** The number of diagnostics that were left out of `remarks`. */
  more: number;
  /** The paths of the uploaded files that were read. */
  used: string[];
  /** The files that were looked up, but are missing from the upload. */
  wanted: { path: string; isRequired: boolean }[];
}

export interface UploadDeployRequest {
  upload: StackUpload;
  prune: boolean;
  rollbackOnFailure: boolean;
}

export interface SubmittedDeploy {
  stack: string;
  /**
   * The number of the stack's new version, whose rollout the call `stack.progress` reports. 0 if the cluster has
   * recorded none.
   */
  revision: number;
  /** The id under which the managers have stored the files. "" if they have not. */
  definition: string;
}

export type DeployRunItem = { line: DeployProgressLine } | { stored: SubmittedDeploy };

export interface DeployCalls {
  /** The files of the stack's present version, or null if they are not stored. */
  'deploy.stored': CallSignature<{ stack: string }, { upload: StackUpload | null }>;
  'deploy.check': CallSignature<StackUpload, UploadCheckResult>;
  'deploy.plan': CallSignature<UploadDeployRequest, ActionPlan>;
  /**
   * Ends when the cluster has stored all changes of the plan. Cancelling the call does not stop the deploy. `basis`
   * comes from the plan that the user has seen, and is a hash of the cluster state: the deploy is refused if that state
   * has changed.
   */
  'deploy.run': CallSignature<UploadDeployRequest & { basis: string }, DeployRunItem>;
}
