export interface DataConsent {
  /** The user agrees that a service gets older data than it has last written. */
  acceptOlderData?: boolean | undefined;
}

/** Returns the field of a request. It stays unset without consent, since older managers do not know it. */
export const encodeConsent = ({ acceptOlderData }: DataConsent): { accept_older_data?: true } =>
  acceptOlderData ? { accept_older_data: true } : {};
