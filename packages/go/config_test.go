package grove

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

func fileWith(t *testing.T, content string) string {
	file := filepath.Join(t.TempDir(), "file")
	if err := os.WriteFile(file, []byte(content), 0o600); err != nil {
		t.Fatal(err)
	}
	return file
}

func resolveWith(config Config, environment map[string]string) (Config, error) {
	return config.resolve(func(name string) string { return environment[name] })
}

func TestInvalidSettingsAreRejected(t *testing.T) {
	for name, test := range map[string]struct {
		config      Config
		environment map[string]string
	}{
		"empty list":           {config: Config{Endpoints: []string{""}}},
		"no port":              {config: Config{Endpoints: []string{"host"}}},
		"no host":              {config: Config{Endpoints: []string{":7411"}}},
		"port out of range":    {config: Config{Endpoints: []string{"host:65536"}}},
		"URL":                  {config: Config{Endpoints: []string{"http://host:7411"}}},
		"relative chroot":      {config: Config{Chroot: "app"}},
		"chroot with ..":       {config: Config{Endpoints: []string{"a:1/app/.."}}},
		"trailing slash":       {environment: map[string]string{"GROVE_CHROOT": "/app/"}},
		"different suffixes":   {config: Config{Endpoints: []string{"a:1/x", "b:1/y"}}},
		"suffix and option":    {config: Config{Endpoints: []string{"a:1/x"}, Chroot: "/y"}},
		"cluster ID":           {config: Config{ClusterID: "production"}},
		"no password":          {config: Config{Username: "bob"}},
		"timeout without unit": {config: Config{SessionTimeout: 10000}},
		"no scheme":            {environment: map[string]string{"GROVE_AUTH": "bob:hunter2"}},
		"UTF-16 file":          {environment: map[string]string{"GROVE_AUTH_FILE": fileWith(t, "\xff\xfeb\x00")}},
		"empty file":           {environment: map[string]string{"GROVE_AUTH_FILE": fileWith(t, "\n")}},
		"CA that is not PEM":   {environment: map[string]string{"GROVE_TLS_CA": fileWith(t, "text")}},
		"key without cert":     {environment: map[string]string{"GROVE_TLS_KEY": fileWith(t, "hunter2")}},
	} {
		if _, err := resolveWith(test.config, test.environment); !errors.Is(err, ErrBadArguments) || strings.Contains(err.Error(), "hunter2") {
			t.Errorf("%s: got %v", name, err)
		}
	}
}

func TestEnvironmentAppliesOnlyWithoutEndpoints(t *testing.T) {
	environment := map[string]string{
		"GROVE_ENDPOINTS":       "a:1, [::1]:2/app,",
		"GROVE_AUTH":            "digest:a:b",
		"GROVE_AUTH_FILE":       fileWith(t, "\ufeffpassword:bob:two words\r\n\r\n"),
		"GROVE_TOKEN_FILE":      fileWith(t, "\"token\"\n"),
		"GROVE_TLS_SERVER_NAME": "'grove'\r\n",
	}
	config, err := resolveWith(Config{}, environment)
	if err != nil {
		t.Fatal(err)
	}
	token, _ := config.TokenFunc(t.Context())
	got := slices.Concat(config.Endpoints, config.Credentials, []string{token, config.TLS.ServerName, config.Chroot})
	if want := []string{"a:1", "[::1]:2", "digest:a:b", "password:bob:two words", "token", "grove", "/app"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
	config, err = resolveWith(Config{Endpoints: []string{"b:1"}}, environment)
	if err != nil || config.Credentials != nil || config.TokenFunc != nil || config.TLS != nil {
		t.Errorf("got %+v, %v", config, err)
	}
}
