// Original file: proto/alert.proto

export const Severity = {
  warning: 'warning',
  critical: 'critical',
} as const;

export type SeverityInput =
  | 'warning'
  | 0
  | 'critical'
  | 1

export type Severity = typeof Severity[keyof typeof Severity]
