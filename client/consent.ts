/**
 * The option by which a user lets a change of a service go ahead, although the service would find older data in a
 * volume than it last wrote. Without the option, the managers refuse such a change.
 */

export interface OlderDataConsent {
  /** The user accepts that a service gets older data than it last wrote (`--accept-older-data`). */
  acceptOlderData?: boolean | undefined;
}

/**
 * Returns the request field for the consent. Without consent the field stays unset, since older managers do not know
 * it.
 */
export const encodeOlderDataConsent = ({ acceptOlderData }: OlderDataConsent): { accept_older_data?: true } =>
  acceptOlderData ? { accept_older_data: true } : {};
