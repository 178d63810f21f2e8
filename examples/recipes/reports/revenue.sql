-- What the members of each city have spent in each month, and how often they have rented a towel.
-- SQL on an export needs no index, no deploy and no second server. With the admin endpoint in URL:
--
--   npx hawser rows $URL --sqlite studio.db
--   sqlite3 -header -column studio.db < revenue.sql
--
-- Repeat the first command to refresh the file. Times are in UTC; for local months, add 'localtime' to strftime.
SELECT city,
       strftime('%Y-%m', at) AS month,
       sum(cents) / 100.0 AS euros,
       sum('towel' IN (SELECT value FROM json_each(extras))) AS towels
FROM bookings JOIN members ON members.id = bookings.member
GROUP BY city, month
ORDER BY city, month;
