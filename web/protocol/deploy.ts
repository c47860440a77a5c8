/** Deploying a stack from files that the tab sends. The server keeps none of them between calls. */
import type { Line } from '../../stackfiles/deploy/progress-lines.js';
import type { Plan } from './actions.js';
import type { Call } from './messages.js';

/** All that the files of a stack can refer to. Nothing comes from the server's disk or environment. */
export interface Upload {
  /** `path`: where the file would be, seen from the folder in which the command runs. `data`: its bytes in base64. */
  files: { path: string; data: string }[];
  /** The paths of the Compose files. Later ones override earlier ones. */
  compose: string[];
  /** Lines of NAME=value. They stand for the command's environment. */
  variables: string;
  /** "": the name that the files give. */
  name: string;
}

/** Lines and columns count from 1. */
export interface Place {
  path: string;
  line: number;
  column: number;
}

export interface Remark {
  severity: 'error' | 'warning';
  text: string;
  place?: Place;
  /** Set if it is about a variable without a value. */
  variable?: string;
}

export interface Checked {
  /** "": it has none, or no valid one. Then `nameProblem` says so. */
  name: string;
  nameProblem: string;
  services: number;
  /** Errors first. */
  remarks: Remark[];
  /** How many more there are. */
  more: number;
  /** The paths of the upload that were read. */
  used: string[];
  /** Files that were looked for, and not found. */
  wanted: { path: string; isRequired: boolean }[];
}

export interface Deployment {
  upload: Upload;
  prune: boolean;
  rollbackOnFailure: boolean;
}

export interface Stored {
  stack: string;
  /** For `stack.progress`. 0: the cluster has made none. */
  revision: number;
}

export type DeployNews = { line: Line } | { stored: Stored };

export interface DeployCalls {
  'deploy.check': Call<Upload, Checked>;
  'deploy.plan': Call<Deployment, Plan>;
  /** It ends when the cluster has stored all of the plan. Cancelling it does not stop the deploy. */
  'deploy.run': Call<Deployment & { basis: string }, DeployNews>;
}
