package node

import (
	"fmt"
	"muster/edge/secret"
	"os"
)

// Secrets returns the current cluster secrets. It reads ClusterSecretFile on every call, because the file may change
// while the node runs.
func (c *Config) Secrets() ([]string, error) {
	if c.ClusterSecretFile != "" {
		return readSecrets(c.ClusterSecretFile)
	}
	return c.ClusterSecret, checkSecrets(c.ClusterSecret)
}

// readSecrets reads and validates the secrets in Config.ClusterSecretFile.
func readSecrets(file string) ([]string, error) {
	text, err := os.ReadFile(file)
	if err != nil {
		return nil, fmt.Errorf("cluster-secret-file: %w", err)
	}
	secrets, _ := secret.Lines(string(text), func(part string) bool { return len(part) >= minSecret })
	if len(secrets) == 0 {
		return nil, fmt.Errorf("cluster-secret-file: %s contains no secret; put one secret on each line", file)
	}
	return secrets, checkSecrets(secrets)
}

func checkSecrets(secrets []string) error {
	for _, s := range secrets {
		if err := secret.Check(s); err != nil {
			return fmt.Errorf("cluster-secret: %w; use at least %d random bytes, for example from `openssl rand "+
				"-base64 32`", err, minSecret)
		}
		if n := len(s); n < minSecret {
			return fmt.Errorf("cluster-secret: %d bytes is too short; use at least %d random bytes without commas, "+
				"for example from `openssl rand -base64 32`", n, minSecret)
		}
	}
	return nil
}
