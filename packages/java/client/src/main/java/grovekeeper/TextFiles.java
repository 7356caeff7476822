package grovekeeper;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/** Reads settings from files and variables, without what editors and shells leave around a value. */
final class TextFiles {
    private static final Pattern PADDING = Pattern.compile("^[\\s\\p{Z}\\uFEFF\\u200B]+|[\\s\\p{Z}\\uFEFF\\u200B]+$");

    /** A file that a setting names. Its text is read again for each call, except from a pipe, which can be read only once. */
    record Source(String label, Supplier<String> text) {
        IllegalArgumentException invalid(String problem, Exception cause) {
            return new IllegalArgumentException(label + " " + problem, cause);
        }
    }

    private TextFiles() {}

    static String unquote(String text) {
        return trim(trim(text).replaceFirst("^\"([^\"]*)\"$|^'([^']*)'$", "$1$2"));
    }

    private static String trim(String text) {
        return PADDING.matcher(text).replaceAll("");
    }

    /** Throws if the file cannot be read now. */
    static Source open(String setting, Path file) {
        // The message omits such a value, which may be a secret.
        if (file.toString().matches("(?s).*-----BEGIN .*|eyJ[\\w-]+\\.[\\w-]+\\.[\\w-]*|(password|digest|bearer):.*")) {
            throw new IllegalArgumentException(setting + " has the content of a file; set it to the file's path");
        }
        String first = read(setting, file);
        return new Source(setting + ": " + file, Files.isRegularFile(file) ? () -> read(setting, file) : () -> first);
    }

    private static String read(String setting, Path file) {
        try {
            var bytes = ByteBuffer.wrap(Files.readAllBytes(file));
            char mark = bytes.limit() < 2 ? 0 : bytes.getChar(0);
            var charset = mark == 0xFEFF || mark == 0xFFFE ? UTF_16 : UTF_8;
            String text = trim(charset.newDecoder().decode(bytes).toString());
            if (text.indexOf('\0') >= 0) {
                throw new CharacterCodingException();
            } else if (text.isEmpty()) {
                throw new IllegalArgumentException(
                        setting + ": " + file + " is empty; check the program that writes it");
            }
            return text;
        } catch (CharacterCodingException e) {
            String remedy = "convert PKCS #12 to PEM with `openssl pkcs12 -nodes`, DER with `openssl x509 -inform der`,"
                    + " and JKS to PKCS #12 with `keytool -importkeystore`, or else save it as UTF-8";
            throw new IllegalArgumentException(setting + ": " + file + " is not a text file; " + remedy, e);
        } catch (IOException e) {
            throw new IllegalArgumentException(
                    setting + ": cannot read " + file.toAbsolutePath() + ": " + describe(file, e), e);
        }
    }

    private static String describe(Path file, IOException error) {
        if (error instanceof NoSuchFileException) {
            return file.toString().matches("(~|classpath:|file:).*")
                    ? "~, classpath: and file: are not expanded; use the path of a file"
                    : "the file does not exist; check its path";
        } else if (error instanceof AccessDeniedException) {
            return "permission denied; let the user " + System.getProperty("user.name") + " read it";
        }
        return Files.isDirectory(file) ? "it is a directory; name a file in it" : error.getMessage();
    }
}
