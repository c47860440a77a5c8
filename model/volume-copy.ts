/** What the user should know after an archive was copied into a volume. */
export interface VolumeCopyResult {
  /** The archive's top-level folder, if that is not the volume's own folder. Otherwise "". */
  folder: string;
  /**
   * Set if containers (`users`) started at the last moment. They may still use the previous data, which is in the
   * volume `old`.
   */
  late?: { users: string; old: string };
}
