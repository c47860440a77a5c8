/** The calls that deploy a stack from files that the browser uploads. The server keeps no files between calls. */
import type { DeployProgressLine } from '../../client/stack/progress-lines.js';
import type { ActionPlan } from './actions.js';
import type { CallSignature } from './messages.js';

export interface UploadedFile {
  /** Relative to the folder in which `swarm stack deploy` would run. */
  path: string;
  /** The content in base64. */
  data: string;
  /** Set if the user has edited a file from their disk: its content there. Null for a file that the disk lacks. */
  original?: string | null;
  /** The file belongs to a database, which no deploy sends. `data` has only enough to recognize that. */
  isTruncated?: true;
}

/** Everything that the stack's files can refer to. Nothing is read from the server's disk or environment. */
export interface StackUpload {
  files: UploadedFile[];
  /** The folders whose content is in `files`, apart from what `.swarmignore` lists. They replace the deployed ones. */
  folders?: string[];
  /** The files are those of a project's folder. A mounted path that they lack is missing there too. */
  isCheckout?: true;
  /** The paths of the Compose files. Later ones override earlier ones. */
  compose: string[];
  /** In the syntax of `.env`. They take precedence over that file, as the command's environment variables do. */
  variables: string;
  /** The stack's name. "" uses the name in the Compose files. */
  name: string;
  /**
   * Set if the files are an edit of those that the managers store for the stack `name`: an id of those files. The
   * deploy then keeps the stack's built images and secrets, and the project files that are not among `files`.
   */
  base?: string;
  /** The paths of the files that the user has removed in the editor. */
  deleted?: string[];
  /** The small ones among them that came from the user's disk, with their content there. */
  deletedFromDisk?: UploadedFile[];
}

/** What patches have done to a file of the checkout. The contents are in base64, and null if there is no such file. */
export interface PatchedFile {
  path: string;
  before: string | null;
  after: string | null;
}

export interface EditPatch {
  /** A unified diff. "" if it would change no file. */
  text: string;
  warnings: string[];
  /** The `earlier` of the next patch, once this one is applied. */
  files: PatchedFile[];
  /** Whether the patch applies only after the earlier one. */
  isContinuation: boolean;
}

/** The stored files of a stack's present version. */
export interface EditableStack {
  upload: StackUpload;
  /** The paths of the files in `upload` that only tasks read. */
  mounted: string[];
  /** The mounted files and folders that `upload` lacks. */
  omittedMounts: string[];
  /** The paths in the project's folder that tasks mount from a host. No deploy sends them. */
  hostMounts: string[];
  /** The paths and variables that earlier edits have changed since the last deploy from a checkout. */
  edited: string[];
  /** Whether a file `.env` would give variables. */
  readsEnvFile: boolean;
}

/** A deploy from the web UI that has failed, and whose files the stack no longer has. */
export interface UndoneEdit {
  revision: number;
  author: string;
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
  /** Set if the remedy is in the stack's stored variables. */
  isAboutStoredVariable?: true;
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
  /** The files and folders of the project that services mount, as paths of the upload. */
  mounts: { path: string; isWritable: boolean }[];
}

export interface UploadDeployRequest {
  upload: StackUpload;
  prune: boolean;
  rollbackOnFailure: boolean;
  /** Makes no backup set before an app upgrade. */
  skipBackup?: boolean;
  /** A copy of the stack gets the change first. */
  rehearse?: boolean;
}

export interface SubmittedDeploy {
  stack: string;
  /**
   * The number of the stack's new version, whose rollout the call `stack.progress` reports. 0 if the cluster has
   * recorded none.
   */
  revision: number;
  /** The `base` of the next edit. "" if the managers have not stored the files. */
  base: string;
}

export type DeployRunItem = { line: DeployProgressLine } | { stored: SubmittedDeploy };

export interface DeployCalls {
  /** The files of a revision, or by default of the stack's present version. Null if they are not stored. */
  'deploy.stored': CallSignature<
    { stack: string; revision?: number },
    { stored: EditableStack | null; undone?: UndoneEdit }
  >;
  /** The files as a tar.gz, in base64. They need not be valid. */
  'deploy.archive': CallSignature<StackUpload, { data: string }>;
  /** The edit as a patch for the checkout, together with the deployed edits that the `earlier` patch lacks. */
  'deploy.patch': CallSignature<StackUpload & { earlier?: PatchedFile[] }, EditPatch>;
  'deploy.check': CallSignature<StackUpload, UploadCheckResult>;
  'deploy.plan': CallSignature<UploadDeployRequest, ActionPlan>;
  /**
   * Ends when the cluster has stored all changes of the plan. Cancelling the call does not stop the deploy. `basis`
   * comes from the plan that the user has seen, and is a hash of the cluster state: the deploy is refused if that state
   * has changed.
   */
  'deploy.run': CallSignature<UploadDeployRequest & { basis: string }, DeployRunItem>;
}
