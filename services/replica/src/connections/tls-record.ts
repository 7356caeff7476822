/**
 * The first byte of every TLS connection: the type of a handshake record. No plaintext client starts with it. HTTP and four-letter words
 * start with a letter, and in ZooKeeper's protocol it would announce a connect request of more than 350 MB.
 */
export const TLS_HANDSHAKE = 0x16;
